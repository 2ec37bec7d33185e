struct cau_service {
    bool managed, stopped;
    bool demoted;
    /* Filled by the core: */
    bool reduced;
};
