# What is installed besides the programs.

set(dist "${CMAKE_CURRENT_LIST_DIR}")

# caucus_install_tree(DESTINATION PATTERN...): the files that match, each under its path in the sources.
function(caucus_install_tree destination)
    file(GLOB files RELATIVE "${CMAKE_SOURCE_DIR}" CONFIGURE_DEPENDS ${ARGN})
    foreach(file IN LISTS files)
        get_filename_component(folder "${file}" DIRECTORY)
        install(FILES "${file}" DESTINATION "${destination}/${folder}")
    endforeach()
endfunction()

caucus_install_tree(${CMAKE_INSTALL_DATADIR}/caucus scenarios/*.json scenarios/*/*.json scenarios/*/*/*.json
                    scenarios/inputs/*)
install(PROGRAMS scenarios/campaigns/own-policy.py DESTINATION ${CMAKE_INSTALL_DATADIR}/caucus/scenarios/campaigns)
file(GLOB manual RELATIVE "${CMAKE_SOURCE_DIR}" README.md "${dist}/sudoers*" "${dist}/alerts.yml" "${dist}/dashboard.json")
install(CODE "set(top [[${CMAKE_SOURCE_DIR}]])\nset(destination [[${CMAKE_INSTALL_DOCDIR}]])\nset(pending [[${manual}]])")
install(SCRIPT "${dist}/install_manual.cmake")
install(PROGRAMS "${dist}/alertmanager.sh" DESTINATION ${CMAKE_INSTALL_DATADIR}/caucus)
install(DIRECTORY "${dist}/ansible" DESTINATION ${CMAKE_INSTALL_DATADIR}/caucus PATTERN __pycache__ EXCLUDE)
install(FILES "${dist}/completion.bash" DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME caucus)
install(FILES "${dist}/caucus-resume.service" DESTINATION lib/systemd/system)

if(CMAKE_CROSSCOMPILING OR CAUCUS_SANITIZE)
    caucus_left_out("the manual pages" "the programs that print them are built for another machine or with sanitizers")
    return()
endif()
set(programs caucus caucus-run caucus-sim caucus-report caucus-testbed)
add_custom_command(OUTPUT man1/caucus.1.gz VERBATIM COMMENT "Manual pages"
                   COMMAND sh "${dist}/manual.sh" "$<TARGET_FILE:caucus>" man1
                   DEPENDS ${programs} "${dist}/manual.sh" "${dist}/manual.awk")
add_custom_target(manual ALL DEPENDS man1/caucus.1.gz)
install(DIRECTORY "${CMAKE_BINARY_DIR}/man1" DESTINATION ${CMAKE_INSTALL_MANDIR})

# The browsable manual. Only a Debian package needs it; elsewhere it is installed if the target `site` has been built.
find_program(CAUCUS_SPHINX sphinx-build DOC "Sphinx, with MyST-Parser and Furo, for the target site")
if(CAUCUS_SPHINX)
    add_custom_target(site VERBATIM COMMENT "The browsable manual: site/index.html"
                      COMMAND "${dist}/site/build.py" --sphinx "${CAUCUS_SPHINX}" "$<TARGET_FILE:caucus>" site)
    add_dependencies(site ${programs})
    install(DIRECTORY "${CMAKE_BINARY_DIR}/site/" DESTINATION ${CMAKE_INSTALL_DOCDIR}/html OPTIONAL)
else()
    caucus_left_out("the target site" "Sphinx is missing (Debian: python3-sphinx python3-myst-parser furo)")
endif()
