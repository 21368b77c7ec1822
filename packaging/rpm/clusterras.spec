# packaging/package stages the files and defines staged, package_version, package_release, glibc and system_sqlite.
%global debug_package %{nil}
%global __os_install_post %{nil}
%global _build_id_links none
%global _binary_payload w6.gzdio
%global _buildhost localhost

Name: clusterras
Version: %{package_version}
Release: %{package_release}
Summary: Cluster-wide reporting of panics, reboots and OOM kills
License: Apache-2.0
# OpenSSL is opened at run time, so rpm cannot detect it.
AutoReqProv: no
Requires: diffutils, glibc >= %{glibc}, (libssl.so.3()(64bit) or libssl.so.1.1()(64bit))
%if %{system_sqlite}
Requires: libsqlite3.so.0()(64bit)
%endif
Recommends: ca-certificates, dbus, kmod

%description
rasd forwards a node's events to an elected master, which commits them, runs
handlers and acknowledges them while the kernel waits. rasctl is its client.

%package dkms
Summary: ClusterRas kernel module (DKMS source)
License: MIT OR GPL-2.0-only
BuildArch: noarch
Requires: dkms, gcc, make, kernel-devel

%description dkms
Reports a panic or reboot to other nodes and holds the kernel until the
cluster acknowledges it.

%install
mkdir -p "%{buildroot}"
cp -a "%{staged}/programs/." "%{staged}/module/." "%{buildroot}"

%post
if [ -d /run/systemd/system ]; then
    # The removed slurm and kubernetes handlers had a timer, which would now fail every minute.
    for timer in /etc/systemd/system/*.wants/clusterras-release@*.timer; do
        [ -L "$timer" ] || continue
        rm -f "$timer"
        echo "Disabled $(basename "$timer"). Set \"scheduler\" in rasd.json on every server, or failed nodes keep getting work." >&2
    done
    systemctl stop 'clusterras-release@*' || :
    systemctl reset-failed 'clusterras-release@*' || :
    systemctl daemon-reload || :
    systemctl kill --signal=HUP systemd-logind.service 2>/dev/null || :
    systemctl try-restart rasd.service rasd-agent.service || :
fi

%preun
if [ "$1" = 0 ]; then
    systemctl disable --now rasd.service rasd-agent.service || :
    # kdump cannot rebuild its initramfs while extra_bins names a missing file.
    [ ! -e /etc/systemd/system/clusterras-kdump.path ] || rasctl kdump setup --no-notifier --apply || :
fi

%postun
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
    systemctl daemon-reload || :
    systemctl kill --signal=HUP systemd-logind.service 2>/dev/null || :
fi

%posttrans dkms
# This runs after the old package's preun, which would otherwise remove a reinstalled module.
/usr/src/clusterras-%{version}/kernel-hook
[ ! -d /run/systemd/system ] || modprobe clusterras ||
    echo "The clusterras module is not loaded; rasctl doctor says why." >&2

%transfiletriggerin dkms -- /usr/src/kernels /lib/modules /usr/lib/modules
cat >/dev/null
/usr/src/clusterras-%{version}/kernel-hook

%preun dkms
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
    rmmod clusterras 2>/dev/null || :
fi
dkms remove -m clusterras -v %{version} --all || :
[ "$1" != 0 ] || rm -rf /var/log/clusterras-dkms

%files
%defattr(-,root,root)
%dir /etc/clusterras
/usr/bin/*
/usr/lib/systemd/*/*
/usr/libexec/clusterras
/usr/sbin/fence_clusterras
/usr/share/bash-completion/completions/*
/usr/share/fish/vendor_completions.d/*
/usr/share/zsh/site-functions/*
/usr/share/clusterras
%doc /usr/share/doc/clusterras
%doc /usr/share/man/*/*

%files dkms
%defattr(-,root,root)
/usr/lib/modules-load.d/*
/usr/src/clusterras-%{version}
