# Caucus without SimGrid's engine. core/manual/BUILDING.md says how to build it.
Name:           caucus
Version:        0.8.0
Release:        1%{?dist}
Summary:        Cluster-Aware Updating for Linux clusters, simulated first
License:        GPL-3.0-or-later
Source0:        caucus.tar.gz

BuildRequires:  cmake >= 4.4, gcc >= 16, make, gawk, gzip, Random123-devel
BuildRequires:  (glibc-static or glibc-devel-static)
BuildRequires:  pkgconfig(libcjson) >= 1.7.14, pkgconfig(gsl) >= 2.6, pkgconfig(sqlite3) >= 3.34
BuildRequires:  pkgconfig(libxml-2.0) >= 2.9, pkgconfig(libuv) >= 1.40, pkgconfig(libmicrohttpd) >= 0.9.71
BuildRequires:  pkgconfig(libarchive) >= 3.3
Requires:       /usr/bin/ssh
Recommends:     gnuplot, curl

# The build chooses by itself what to optimise at link time.
%global _lto_cflags %{nil}

%description
Caucus updates a Pacemaker cluster one node at a time while the cluster keeps
its quorum. The same code updates a simulated cluster, to rehearse a run.

%prep
%setup -q -c

%build
cmake -B build -DCMAKE_INSTALL_PREFIX=%{_prefix} -DCMAKE_INSTALL_DOCDIR=%{_docdir}/caucus \
      -DCAUCUS_LTO=ON -DCAUCUS_TESTS=OFF -DCAUCUS_WITH_SIMGRID=OFF %{?cmake_options}
cmake --build build %{?_smp_mflags}

%install
DESTDIR=%{buildroot} cmake --install build

%postun
if [ "$1" -eq 0 ]; then
    rm -f /etc/systemd/system/multi-user.target.wants/caucus-resume.service
fi

%files
%license LICENSE
%{_bindir}/caucus
%{_bindir}/caucus-report
%{_bindir}/caucus-run
%{_bindir}/caucus-sim
%{_bindir}/caucus-testbed
%{_prefix}/libexec/caucus
%{_prefix}/lib/systemd/system/caucus-resume.service
%{_datadir}/caucus
%{_datadir}/bash-completion/completions/caucus
%{_docdir}/caucus
%{_mandir}/man1/caucus*.1*
