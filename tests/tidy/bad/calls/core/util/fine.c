int fine(void)
{
    free(malloc(1));
    clock_gettime(CLOCK_REALTIME, &now);
    return posix_spawn(&pid, path, 0, 0, argv, environ);
}
