# cmake -DHELPER=FILE -P try_helper.cmake: fails the build if the helper that was just linked cannot start.

execute_process(COMMAND "${HELPER}" --version RESULT_VARIABLE result OUTPUT_QUIET)
if(NOT result EQUAL 0)
    file(REMOVE "${HELPER}") # so that it is neither installed nor taken for up to date
    message(FATAL_ERROR "The helper ${HELPER} was linked, but cannot start (${result}). A static program must have no "
                        "RPATH: remove -rpath from LDFLAGS, or configure with -Dhave_static_pie=OFF if your compiler "
                        "adds it.")
endif()
