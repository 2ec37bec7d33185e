int is_late(int why)
{
    return why == CAU_WHY_NONE ||
           why >= CAU_WHY_FENCED ||
           CAU_WHY_PAUSED < why;
}
