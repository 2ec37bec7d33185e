struct cau_service row = {.managed = other.stopped == 0};
