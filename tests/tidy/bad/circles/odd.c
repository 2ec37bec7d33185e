int is_even(int n);

int is_odd(int n)
{
    return n == 0 ? 0 : is_even(n - 1);
}
