struct cau_service row = {.managed = true, .stopped = false, .demoted = false};
