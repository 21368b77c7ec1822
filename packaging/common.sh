# shellcheck shell=bash
# Shared by `package` and `install`: finds or compiles the programs, and lays out the installed files.
set -euo pipefail
shopt -s inherit_errexit
umask 022

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
me=${0##*/}
# shellcheck source=/dev/null
. "$root/tests/harness/stage.sh"
version=$(sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' "$root/Directory.Build.props")
scratch=$(mktemp -d)
trap 'rm -rf -- "$scratch"' EXIT

# require COMMAND DEBIAN-PACKAGE
require() {
    install_tool "$1" "$2"
    command -v "$1" >/dev/null || refuse "$1 is missing; install it (on Debian: apt-get install $2)"
}

# shellcheck disable=SC2034 # `package` reads deb_arch
select_architecture() {
    case $1 in
    x64 | x86_64 | amd64) machine=x86_64 deb_arch=amd64 runtime=linux-x64 elf_machine=62 ;;
    arm64 | aarch64) machine=aarch64 deb_arch=arm64 runtime=linux-arm64 elf_machine=183 ;;
    *) refuse "unsupported architecture \"$1\"; use x64 or arm64" ;;
    esac
    emulator=() link_options=() compiler=cc
    [[ $machine != "$(uname -m)" ]] || return 0
    [[ $machine == aarch64 ]] || refuse "x64 packages must be built on an x64 machine"
    require aarch64-linux-gnu-gcc crossbuild-essential-arm64
    require qemu-aarch64-static qemu-user-static
    compiler=aarch64-linux-gnu-gcc
    emulator=(qemu-aarch64-static -L /usr/aarch64-linux-gnu)
    link_options=(-p:ObjCopyName=aarch64-linux-gnu-objcopy "-p:CppCompilerAndLinker=$root/packaging/cross-linker")
}

# Debian's static SQLite for the other architecture, without adding that architecture to this machine's apt.
download_sqlite() (
    local options=(-qq -o "APT::Architectures::=$deb_arch" -o "APT::Sandbox::User=$(id -un)"
        -o "Dir::State::Lists=$1/lists" -o "Dir::State::status=$1/status" -o "Dir::Cache=$1")
    mkdir -p "$1/lists/partial"
    cd "$1"
    touch status
    apt-get "${options[@]}" update >&2 || true # one unreachable source need not stop the download
    apt-get "${options[@]}" download "libsqlite3-dev:$deb_arch" >&2
    dpkg-deb -x libsqlite3-dev_*.deb .
)

# Adds the static SQLite to link_options, and glibc 2.28 if `portable` is set. See build/NativeLink.props.
prepare_link() {
    local archive=/usr/lib/$machine-linux-gnu/libsqlite3.a sysroot='' status=0
    if [[ $machine == "$(uname -m)" ]]; then
        [[ -e $archive ]] || install_tool "$archive" libsqlite3-dev
    elif [[ ! -e $archive ]]; then
        archive=$scratch/sqlite$archive
        [[ -e $archive ]] || download_sqlite "$scratch/sqlite"
    fi
    [[ -z ${portable-} ]] || sysroot=$("$root/packaging/sysroot" "$machine") || status=$?
    # 3: no micromamba. The packages then need this machine's glibc, and say so.
    ((status == 0 || status == 3)) || refuse "cannot get glibc 2.28 from conda-forge; see the message above"
    link_options+=("-p:SqliteArchive=$archive" "-p:SysRoot=$sysroot")
}

# native_program NAME PROJECT: prints the path of its NativeAOT build. A prebuilt rasd brings its own agent.
native_program() {
    local name=${1%-agent} variable file
    variable=CLUSTERRAS_${name^^}
    file=${!variable:-}
    [[ -z $file || $1 != rasd-agent ]] || file=$(agent_of "$file")
    if [[ -z $file ]]; then
        file=$root/artifacts/$runtime/$1/$1
        require cc build-essential
        prepare_link
        [[ $1 != rasd || -d $root/artifacts/console-packages/node_modules ]] ||
            refuse "the web console's npm package is missing; install npm, then run ./x $me"
        echo "$me: compiling $1 for $runtime; this takes a few minutes" >&2
        DOTNET_TieredPGO=0 flock -o "$root/artifacts/.lock" env -C "$root" dotnet publish "src/$2" -c Release -r "$runtime" \
            -p:PublishAot=true "${link_options[@]}" "-p:ArtifactsPath=$root/artifacts/ahead" -o "${file%/*}" \
            -nologo -v q -tl:off -nodeReuse:false >&2
    fi
    [[ -f $file && -x $file ]] || refuse "$variable: $file is not an executable file"
    if [[ $(od -An -tu2 -j18 -N2 "$file") -ne $elf_machine ]] || grep -q libhostfxr "$file"; then
        refuse "$file is not a NativeAOT build for $runtime; unset $variable to compile one"
    fi
    realpath "$file"
}

find_programs() {
    local file reported
    rasd=$(native_program rasd Node)
    rasctl=$(native_program rasctl Ctl)
    agent=$(native_program rasd-agent Agent)
    if [[ -z ${CLUSTERRAS_RASD-} ]]; then
        file=$(agent_of "$rasd")
        mkdir -p "${file%/*}"
        ln -sfr "$agent" "$file"
    fi
    for file in "$rasd" "$rasctl" "$agent"; do
        reported=$("${emulator[@]}" "$file" --version)
        [[ $reported == *"$version"* ]] || echo "$me: warning: this checkout is $version, but $file is $reported" >&2
    done
}

# The options come from --help, so the page cannot fall behind the program.
rasd_man_page() {
    "${emulator[@]}" "$rasd" --help |
        sed -nE 's/\\/\\e/g; s/-/\\-/g; s/^  (\\-([^ ]| [^ ])*)  +(.*)/.TP\n.B \1\n\\\&\3/p' >"$scratch/options"
    [[ -s $scratch/options ]] || refuse "found no options in the output of rasd --help"
    sed -e "s/@VERSION@/$version/" -e "/^@OPTIONS@/{r $scratch/options" -e 'd}' "$root/packaging/rasd.8.in"
}

write_file() { mkdir -p "${1%/*}" && cat >"$1"; }

# stage_units TREE PREFIX
stage_units() {
    local name unit program=${2%/}/bin/rasd
    [[ $program != *' '* ]] || program=\"$program\"
    for name in rasd.service rasd-agent.service; do
        unit=$(<"$root/deploy/systemd/$name")
        write_file "$1/lib/systemd/system/$name" <<<"${unit%%/usr/bin/rasd*}${program//%/%%}${unit#*/usr/bin/rasd}"
    done
}

# stage_programs TREE PREFIX: fills TREE with what belongs below PREFIX.
stage_programs() {
    local share=$1/share
    install -D "$rasd" "$1/bin/rasd"
    install -D "$rasctl" "$1/bin/rasctl"
    install -D "$agent" "$1/libexec/clusterras/agent/rasd"
    mkdir -p "$1/sbin"
    ln -s ../bin/rasctl "$1/sbin/fence_clusterras"
    # Not in bin, where sysSentry owns this name.
    mkdir -p "$1/libexec/clusterras"
    ln -s ../../bin/rasctl "$1/libexec/clusterras/sentryctl"
    require "$compiler" build-essential
    "$root/native/crash-notify/build" "$1/libexec/clusterras/crash-notify" "$compiler"
    install -t "$1/libexec/clusterras" "$root/native/crash-notify/kdump-refresh"
    stage_units "$1" "$2"
    install -D -m 644 -t "$1/lib/systemd/logind.conf.d" "$root"/deploy/systemd/logind.conf.d/*
    rasd_man_page | gzip -9n | write_file "$share/man/man8/rasd.8.gz"
    "${emulator[@]}" "$rasctl" man | gzip -9n | write_file "$share/man/man1/rasctl.1.gz"
    "${emulator[@]}" "$rasctl" completion bash | write_file "$share/bash-completion/completions/rasctl"
    "${emulator[@]}" "$rasctl" completion zsh | write_file "$share/zsh/site-functions/_rasctl"
    "${emulator[@]}" "$rasctl" completion fish | write_file "$share/fish/vendor_completions.d/rasctl.fish"
    install -D -m 644 -t "$share/clusterras/prometheus" "$root/deploy/prometheus/alerts.yml"
    cp -r --no-preserve=mode "$root"/{schemas,proto,examples,deploy/grafana,deploy/sysctl,deploy/ansible} "$share/clusterras/"
    # The chart's files are links to the rules, the dashboard and the schemas.
    mkdir -p "$share/clusterras/helm"
    cp -rL --no-preserve=mode "$root/deploy/helm/clusterras" "$share/clusterras/helm/"
    install -D -m 644 -t "$share/doc/clusterras" "$root"/{README.md,LICENSE}
    cp -r --no-preserve=mode "$root/docs" "$share/doc/clusterras/"
}

# stage_module TREE: the module's source, as DKMS expects it.
stage_module() {
    local source=$1/src/clusterras-$version
    install -D -m 644 -t "$source" "$root"/native/kmod/{*.[ch],Kbuild,Makefile,dkms.conf}
    install -t "$source" "$root/native/kmod/kernel-hook"
    rm -f "$source"/*.mod.c
    sed -Ei "s/^(PACKAGE_VERSION=|MODULE_VERSION\()\"[^\"]*\"/\1\"$version\"/" "$source"/{dkms.conf,main.c}
}
