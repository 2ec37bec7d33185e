# The Debian packages: `caucus` has everything but SimGrid's engine, `caucus-simgrid` adds that where SimGrid is there.

if(NOT HTTPD_FOUND)
    message(FATAL_ERROR "The package needs `caucus serve`, but ${HTTPD_PROBLEM}.")
endif()
if(NOT TARGET site)
    message(FATAL_ERROR "The package needs the browsable manual, and so Sphinx; run `sh tests/install.sh package`.")
endif()
set_target_properties(site PROPERTIES EXCLUDE_FROM_ALL OFF)

set(packages caucus)
if(have_simgrid)
    list(APPEND packages caucus-simgrid)
endif()

set(CPACK_PACKAGE_CONTACT "Caucus maintainers <maintainers@caucus.invalid>" CACHE STRING "Who answers for the packages")
string(TIMESTAMP today "%a, %d %b %Y %H:%M:%S +0000" UTC)
configure_file("${dist}/debian/changelog.in" debian/changelog @ONLY)
execute_process(COMMAND gzip -9nfk "${CMAKE_BINARY_DIR}/debian/changelog" RESULT_VARIABLE status)
if(NOT status EQUAL 0)
    message(FATAL_ERROR "gzip could not compress the package's changelog: ${status}")
endif()
foreach(package IN LISTS packages)
    install(FILES "${dist}/debian/copyright" "${CMAKE_BINARY_DIR}/debian/changelog.gz"
            DESTINATION share/doc/${package} COMPONENT ${package})
endforeach()
install(FILES /usr/share/doc/librandom123-dev/copyright DESTINATION share/doc/caucus RENAME copyright.Random123 OPTIONAL)
install(FILES /usr/share/doc/sphinx-common/copyright DESTINATION share/doc/caucus RENAME copyright.Sphinx OPTIONAL)
install(FILES /usr/share/doc/furo/copyright DESTINATION share/doc/caucus RENAME copyright.Furo OPTIONAL)
install(FILES "${dist}/debian/lintian-overrides" DESTINATION share/lintian/overrides RENAME caucus)

set(CPACK_GENERATOR DEB)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_STRIP_FILES ON)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE
    WORLD_READ WORLD_EXECUTE)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)
set(CPACK_DEBIAN_PACKAGE_SECTION admin)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)

set(CPACK_DEBIAN_CAUCUS_PACKAGE_NAME caucus)
set(CPACK_DEBIAN_CAUCUS_PACKAGE_DEPENDS openssh-client)
set(CPACK_DEBIAN_CAUCUS_PACKAGE_RECOMMENDS "gnuplot-nox | gnuplot, tzdata, curl")
set(CPACK_DEBIAN_CAUCUS_PACKAGE_SUGGESTS "caucus-simgrid, pacemaker-cli-utils, crmsh, mmdebstrap, zstd, iproute2, uidmap, python3:any")
set(CPACK_DEBIAN_CAUCUS_PACKAGE_CONTROL_EXTRA "${dist}/debian/postrm")
set(CPACK_DEBIAN_CAUCUS_DESCRIPTION [[
Caucus updates a Pacemaker cluster one node at a time while the cluster keeps
its quorum. The same code updates a simulated cluster, to rehearse a run.]])

set(CPACK_DEBIAN_CAUCUS-SIMGRID_PACKAGE_NAME caucus-simgrid)
set(CPACK_DEBIAN_CAUCUS-SIMGRID_PACKAGE_SOURCE caucus)
set(CPACK_DEBIAN_CAUCUS-SIMGRID_PACKAGE_DEPENDS "caucus (= ${PROJECT_VERSION})")
set(CPACK_DEBIAN_CAUCUS-SIMGRID_DESCRIPTION [[
This package adds the SimGrid engine to the simulator of Caucus. It models
downloads that share a network link.]])
include(CPack)
