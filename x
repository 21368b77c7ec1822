#!/usr/bin/env bash
# The one command of this repository. Works from any folder; prints what it runs; exit code 2 = used or set up wrongly.
set -uo pipefail
root=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")

usage() {
    cat <<'USAGE'
usage: ./x build            build everything, Release, warnings are errors
       ./x test             unit tests and a short pass with real daemons
       ./x test --all       also simulator, power cuts, transports, browser and NativeAOT daemons; --rest: CI's part of these, without the browser
       ./x test --long      long runs: the slowest daemon tests, 100 failovers, a console with 10,000 incidents
       ./x test PART...     all tests of the projects whose name contains a PART
       ./x package [...]    build deb, rpm and tar packages in artifacts/packages; --kernel: the signed module; repo: a signed repository (--help)
       ./x install [...]    install from this checkout; --prefix DIR (default: /usr/local)
       ./x demo [options]   sixteen real nodes on this machine; --kernel: a real Linux guest panics and is acked
       ./x e2e SUITE [...]  end-to-end tests with QEMU guests (tests/e2e/README.md; --help)
       ./x chaos [options]  cut links while nodes panic, on 16 real daemons (tests/chaos/README.md; --help)
       ./x containers       container tests on a private Docker engine (tests/integration/README.md; --help)
       ./x suites [...]     list the on-demand suites with their last results, or run them (--help)
       ./x sim [seed|...]   simulate clusters with random faults, or replay one seed (tests/simulator/README.md)
       ./x replay FILE...   replay a recording from 'rasd --record' and compare the decisions
       ./x bench [name ...] run the benchmark in bench/NAME with its options; no name: list them
       ./x fuzz [TARGET...] fuzz the parsers, five minutes per target (tests/fuzz/README.md; --help)
       ./x mutants [...]    mutation testing of src/Protocol (tools/mutants/README.md)
       ./x reach [options]  list the lines of src/Protocol that the simulation never runs
       ./x native           test the C libraries, under sanitizers and on aarch64
       ./x lint             formatting, machine-specific paths, ShellCheck, ESLint and tsc
       ./x compat           compare proto/ with the last release
       ./x check            lint, then test --all
       ./x format           format the C# sources
USAGE
}

say() { printf 'x: %s\n' "$*"; }
refuse() { say "$*" >&2; exit 2; }

# --- children: each in a process group of its own, with a time limit, and gone when we are --------------------------
child='' aside='' quiet='' politely=()
# `timeout` leads the group, so the group has its number.
reap() { [ -z "$child" ] || kill -KILL -- "-$child" 2>/dev/null; child=; }
stop() {
    trap '' INT TERM HUP
    [ -z "$child" ] || { kill -TERM "$child" 2>/dev/null; wait "$child"; }
    reap
    [ -z "$aside" ] || { kill -TERM "$aside" 2>/dev/null; wait "$aside"; }
    say "stopped" >&2
    exit "$1"
}
trap 'stop 130' INT
trap 'stop 143' TERM
trap 'stop 129' HUP
reports=
trap '[ -z "$reports" ] || rm -rf "$reports"' EXIT

# run SECONDS COMMAND...: 124 or 137 = did not end in time.
run() {
    local limit=$1 status
    shift
    [ -n "$quiet" ] || printf '+%s\n' "$(printf ' %q' "$@")"
    timeout --kill-after=10 "$limit" "${politely[@]}" "$@" </dev/null 9>&- &
    child=$!
    wait "$child"
    status=$?
    reap
    return "$status"
}

# --- what must be there ---------------------------------------------------------------------------------------------
find_home() {
    local home=${HOME:-}
    [ -d "$home" ] && [ -w "$home" ] && return
    export DOTNET_CLI_HOME=$root/artifacts/home
    mkdir -p "$DOTNET_CLI_HOME"
    home=$(getent passwd "$(id -u)" | cut -d: -f6)
    [ -d "$home" ] && [ -w "$home" ] || home=$DOTNET_CLI_HOME
    export HOME=$home
}

# The first dotnet found decides, as it does for everything else that is run in this shell.
# X_DOTNET_FOLDERS is for tests, which hide the fixed folders.
find_dotnet() {
    local place file version seen='' chosen='' fixed
    local -a places=("PATH=$(type -P dotnet)" "DOTNET_ROOT=${DOTNET_ROOT:+$DOTNET_ROOT/dotnet}" "$HOME/.dotnet=$HOME/.dotnet/dotnet")
    for fixed in ${X_DOTNET_FOLDERS-/usr/share/dotnet /usr/lib/dotnet}; do
        places+=("$fixed=$fixed/dotnet")
    done
    for place in "${places[@]}"; do
        file=${place#*=}
        if [ ! -f "$file" ] || [ ! -x "$file" ]; then
            seen+="  ${place%%=*}: no dotnet"$'\n'
            continue
        fi
        version=$(cd "$root" && "$file" --version 2>/dev/null) || version=$("$file" --list-sdks 2>/dev/null | cut -d' ' -f1 | tr '\n' ' ')
        if [ -z "$chosen" ] && [[ $version =~ ^11\.0\.[1-9][0-9][0-9] ]]; then
            DOTNET=$file
            [ "${place%%=*}" = PATH ] || export PATH=${file%/*}:$PATH
            file=$(dirname "$(readlink -f "$file")")
            [ ! -d "$file/shared" ] || export DOTNET_ROOT=$file
            return
        fi
        chosen=$file
        seen+="  ${place%%=*}: $file, SDK ${version:-none}"$'\n'
    done
    refuse "no usable .NET SDK. Looked in, in this order (the first dotnet found decides):
${seen}Needed: SDK 11.0.100 or a later 11.0 one (global.json). Install it, and put it first in PATH."
}

has_sqlite() {
    local folder
    { ldconfig -p || /sbin/ldconfig -p; } 2>/dev/null | grep 'libsqlite3\.so\.0' >/dev/null && return
    local paths=${LD_LIBRARY_PATH:-}
    for folder in ${paths//:/ } /usr/lib /usr/lib64 /usr/local/lib /usr/lib/*-linux-gnu; do
        [ ! -e "$folder/libsqlite3.so.0" ] || return 0
    done
    return 1
}

# apt_install REASON PACKAGE...: only as root on Debian.
apt_install() {
    [ "$(id -u)" = 0 ] && type -P apt-get >/dev/null || return 0
    say "$1: installing Debian's $2"
    run 300 flock "$("$root/build/apt-lock")" sh -c \
        "apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -q -y -o DPkg::Lock::Timeout=300 --no-install-recommends ${*:2}"
}

# Builds other than NativeAOT load the system's SQLite.
find_sqlite() {
    has_sqlite && return
    apt_install "libsqlite3.so.0 is missing" libsqlite3-0
    has_sqlite && return
    refuse "libsqlite3.so.0 is missing. On Debian: apt-get install libsqlite3-0 (Fedora, openEuler: dnf install sqlite-libs)."
}

# --- build ----------------------------------------------------------------------------------------------------------
# One build at a time in this checkout; the lock is this process's, and gone with it.
lock() {
    mkdir -p "$root/artifacts"
    exec 9>"$root/artifacts/.lock"
    flock -n 9 && return
    say "another build runs in this checkout: waiting for it"
    flock -w 1200 9 &
    child=$!
    wait "$child" || refuse "the other build has not ended within 20 minutes"
    child=
}
unlock() { exec 9>&-; }

# The one package that the console's page draws with, as locked; built in, and never committed. Without npm: no page.
fetch_page_packages() {
    local web=src/Console/web folder=artifacts/console-packages why=
    [ -f "$web/package-lock.json" ] || return 0
    # What is there as locked is used, also where npm has gone since.
    cmp -s "$web/package-lock.json" "$folder/package-lock.json" && [ -f "$folder/node_modules/preact/dist/preact.mjs" ] && return 0
    rm -rf "$folder"
    mkdir -p "$folder"
    if ! type -P npm >/dev/null; then
        why="npm is not installed"
    else
        cp "$web/package.json" "$web/package-lock.json" "$folder/"
        run 120 npm ci --prefix "$folder" --ignore-scripts --no-audit --no-fund --loglevel=error >artifacts/console-packages.log 2>&1 ||
            { rm -rf "$folder"; why="npm ci failed (artifacts/console-packages.log)"; }
    fi
    [ -z "$why" ] || say "rasd is built without the web console: $why"
}

# The compiler is over before .NET has gained anything by watching what it does most, which makes a build half as long again.
unprofiled=(env DOTNET_TieredPGO=0)

build_errors=artifacts/build-errors.log managed_only=''
# build [PROJECT-NAME...]: these and what they reference; without names, everything.
# The compiler server is this build's own (it halves the time) and ends with its group; no node is kept either.
build() {
    local status solution=ClusterRas.sln
    find_dotnet
    [ "${X_BUILT:-}" != "$root" ] || return 0 # by .ci/run, in which nothing changes
    lock
    fetch_page_packages
    if [ $# -gt 0 ]; then
        solution=artifacts/selected.slnf
        [ -n "$managed_only" ] || set -- ClusterRas.AbiHeader "$@" # native/build runs it
        solution_filter "$@" >"$solution"
    fi
    run 1200 "${unprofiled[@]}" "$DOTNET" build "$solution" -c Release -nologo -v q -clp:NoSummary -tl:off -nodeReuse:false \
        -p:UseSharedCompilation=true "-p:SharedCompilationId=clusterras-$$" \
        "-flp:ErrorsOnly;NoSummary;LogFile=$build_errors"
    status=$?
    [ "$status" != 0 ] || [ -n "$managed_only" ] || build_native || status=$?
    rm -f "/tmp/clusterras-$$" # the server was ended with its group, and its socket stays
    unlock
    return "$status"
}

solution_filter() {
    awk -F'"' -v names=" $* " '
        BEGIN { printf "{\"solution\": {\"path\": \"../ClusterRas.sln\", \"projects\": [" }
        /^Project\(/ && index(names, " " $4 " ") { gsub(/\\/, "/", $6); printf "%s\"%s\"", comma, $6; comma = ", " }
        END { print "]}}" }' ClusterRas.sln
}

# Native parts need a C compiler; where there is none and none can be had, they are left out, and what needs them says so.
build_native() {
    [ -x native/build ] || return 0
    type -P cc >/dev/null || apt_install "there is no C compiler" gcc libc6-dev
    run 120 native/build
}

# A program as it ships: one native file, which needs no .NET where it runs. Needs packages of the SDK's maker and a linker; where
# they cannot be had, its machine code is made ahead and it needs .NET; else it runs as it was built, only slower. What is compiled on
# the way has a folder of its own: in the build's, each would make the other begin anew, and nothing has changed mostly.
compile_ahead() {
    local room=${1:-Node} program=${2:-rasd} agent=artifacts/libexec/clusterras/agent/rasd
    local variable=CLUSTERRAS_${program^^}
    [ -z "${!variable:-}" ] || return 0
    publish "$room" "$program" || return 0
    export "$variable=$root/artifacts/$program/$program"
    [ "$program" = rasd ] || return 0
    # `rasd agent` executes this file. It must not be left from an older build.
    rm -f "$agent"
    [ -z "$without_agent" ] && publish Agent rasd-agent || return 0
    mkdir -p "${agent%/*}"
    ln -sr artifacts/rasd-agent/rasd-agent "$agent"
}
without_agent=''

# publish PROJECT PROGRAM: into artifacts/PROGRAM; fails if it cannot be compiled ahead in either way.
publish() {
    local machine how room=$1 program=$2 status=1 cached
    case $(uname -m) in x86_64) machine=x64 ;; aarch64) machine=arm64 ;; *) return 1 ;; esac
    [ -e "/usr/lib/$(uname -m)-linux-gnu/libsqlite3.a" ] || apt_install "libsqlite3.a is missing" libsqlite3-dev
    lock
    : >"artifacts/ahead-$program.log"
    cached=$(cache_path "$program")
    if [ -x "$cached" ] && rm -rf "artifacts/$program" && install -D "$cached" "artifacts/$program/$program"; then
        say "$program: its sources are unchanged, so $cached is used"
        unlock
        return 0
    fi
    for how in PublishAot=true "PublishReadyToRun=true -p:SelfContained=false"; do
        rm -rf "artifacts/$program"
        # shellcheck disable=SC2086 # two arguments
        if run 1800 "${unprofiled[@]}" "$DOTNET" publish "src/$room" -c Release -r "linux-$machine" -p:$how \
            "-p:ArtifactsPath=$root/artifacts/ahead" -o "artifacts/$program" -nologo -v q -tl:off -nodeReuse:false >>"artifacts/ahead-$program.log" 2>&1; then
            status=0
            # A file that was edited meanwhile may or may not be in the program.
            [[ $how != PublishAot=true || -z $cached || $cached != "$(cache_path "$program")" ]] || keep "artifacts/$program/$program" "$cached"
            break
        fi
        say "$program could not be built with ${how%%=*}; using a slower build (see artifacts/ahead-$program.log)"
    done
    # A machine may lack the tools; but code that cannot be compiled ahead is our fault.
    ! grep 'error IL[0-9]' "artifacts/ahead-$program.log" || fault "$program is not NativeAOT-compatible"
    unlock
    return "$status"
}

# cache_path PROGRAM: where all checkouts with these sources keep its NativeAOT build, which takes many minutes. Empty without git.
cache_path() {
    local hash
    hash=$(build/source-hash "$(declare -f publish)" 2>/dev/null) && echo "${XDG_CACHE_HOME:-$HOME/.cache}/clusterras/native/$1-$hash"
}

# keep FILE CACHE-PATH: also deletes what is older than a day.
keep() {
    install -D "$1" "$2.$$" && mv "$2.$$" "$2" && find "${2%/*}" -type f -mmin +1440 -delete
}

compile_programs() { compile_ahead && compile_ahead Ctl rasctl; }

# Builds only what the guest tests run: their driver, rasctl and the NativeAOT rasd with its agent.
# guests_run_rasctl SUITE [ARGUMENT...]: of the panic and agents suites, only a few scenarios do.
guests_run_rasctl() {
    case "$* " in
        install\ * | kdump\ * | *self-test-now* | *\ notifier\ * | *local-dump*) ;;
        *--quick* | *--panics* | *--contexts* | *--list*) false ;;
        "panic " | "panic --"* | "agents " | "agents --"*) ;;
        *) false ;;
    esac
}

build_e2e() {
    find_sqlite
    run 900 tests/e2e/prepare tools && build ClusterRas.E2e ClusterRas.Ctl && compile_ahead
}

build_kernel_demo() {
    local managed_only=1 quiet=1
    # shellcheck source=demo/steps.sh
    . demo/steps.sh
    step "Installing QEMU and a C compiler, if missing" run 900 tests/e2e/prepare tools &&
        RunAnalyzers=false step "Building rasctl and the demo" build ClusterRas.E2e ClusterRas.Ctl || return
    [ -n "${CLUSTERRAS_RASD:-}" ] || step "Compiling rasd to native code; the first time takes minutes" compile_ahead
}

# projects FOLDER: "name path" of each project of the solution below it.
projects() {
    awk -F'"' -v folder="$1/" '/^Project\(/ { gsub(/\\/, "/", $6); if (index($6, folder) == 1) print $4, $6 }' ClusterRas.sln
}

program() { printf 'artifacts/bin/%s/release/%s' "$1" "$1"; }

# --- test -----------------------------------------------------------------------------------------------------------
passed=0 failed=0 skipped=0
add() { passed=$((passed + $1)) failed=$((failed + $2)) skipped=$((skipped + $3)); }
# What failed is said when it happens, and once more right before the last line.
failures=()
tell() { say "FAILED $*"; failures+=("$*"); }
fault() { tell "$@"; add 0 1 0; }
finish() {
    [ "$failed" = 0 ] || printf 'x: FAILED %s\n' "${failures[@]}"
    printf '%d passed, %d failed, %d skipped\n' "$passed" "$failed" "$skipped"
    [ "$failed" = 0 ]
}

# One test project; its own report says what ran. Exit 8 of the runner: nothing ran, or everything was skipped.
test_project() {
    local name=$1 limit=$2 status p f s line filter
    local report=$reports/$name.xml
    mapfile -t filter < <(filter_of "$name")
    run "$limit" "$(program "$name")" "${filter[@]}" --no-ansi \
        --report-xunit-xml --report-xunit-xml-filename "$name.xml" --results-directory "$reports"
    status=$?
    case $status in 124 | 137) fault "$name: did not end within $limit s"; return ;; esac
    [ -s "$report" ] || { fault "$name: ended with exit code $status and no report"; return; }
    read -r p f s < <(awk -f .ci/report.awk -v what=totals "$report")
    [ $((p + f + s)) -gt 0 ] || { fault "$name: ran no test"; return; }
    add "$p" "$f" "$s"
    while IFS= read -r line; do tell "$name: $line"; done < <(awk -f .ci/report.awk -v what=failures "$report")
    [ "$status" = 0 ] || [ "$f" -gt 0 ] || { [ "$status" = 8 ] && [ "$p" = 0 ]; } ||
        fault "$name: ended with exit code $status although no test failed"
    [ "$s" = 0 ] || judge_skips "$report"
}

# On a build machine a skip counts as a failure unless .ci/skips names it.
judge_skips() {
    local count test reason pattern why allowed
    while IFS=$'\t' read -r count test reason; do
        say "skipped $test ($count): $reason"
        [ "${CI:-}" = true ] || continue
        allowed=
        while IFS=$'\t' read -r pattern why; do
            # shellcheck disable=SC2053 # a pattern on purpose
            [[ $pattern != '#'* && -n $why && $test == $pattern ]] && allowed=$why
        done <.ci/skips
        [ -n "$allowed" ] || { add 0 $((count - 1)) "-$count"; fault "$test: skipped, and .ci/skips does not allow it"; }
    done < <(awk -f .ci/report.awk -v what=skips "$1")
}

# test_projects SECONDS NAME...: one after the other, each for so long at most, and none after `ends`.
test_projects() {
    local limit=$1 name left
    shift
    for name; do
        left=$((ends - SECONDS))
        [ "$left" -gt 0 ] || { fault "$name: not run, the $((all_seconds / 60)) minutes for all tests are over"; continue; }
        test_project "$name" $((left < limit ? left : limit))
    done
}

# beside WORK NAME...: the tests of these projects wait much, for clocks, sockets and disks. Meanwhile the processors are WORK's, a
# function that only computes. It has a shell of its own, so what it says and counts is taken over afterwards.
beside() {
    local work=$1 line counted=
    shift
    [ $# -gt 0 ] || { "$work"; return; }
    : >"$reports/aside.sum"
    (
        trap 'stop 143' TERM HUP
        politely=(nice -n 10) passed=0 failed=0 skipped=0 failures=()
        "$work"
        finish >"$reports/aside.sum"
    ) >"$reports/aside.log" 2>&1 &
    aside=$!
    test_projects "$project_seconds" "$@"
    wait "$aside"
    aside=
    cat "$reports/aside.log"
    while IFS= read -r line; do
        if [[ $line =~ ^([0-9]+)\ passed,\ ([0-9]+)\ failed,\ ([0-9]+)\ skipped$ ]]; then
            add "${BASH_REMATCH[@]:1}"
            counted=1
        else
            failures+=("${line#x: FAILED }")
        fi
    done <"$reports/aside.sum"
    [ -n "$counted" ] || fault "$work: ended before it had counted"
}

# The part of the tests that runs (quick, rest, all, long, upgrade or last-upgrade), and the projects that have tests in it.
scope=all selected=()
quick_daemon_tests=('*.PanicTests')

in_scope() {
    case $scope:$1 in
        all:* | *.Daemon.Tests | rest:*.Storage.Tests | long:*.Browser.Tests | long:*.Simulator.Tests) ;;
        *.Browser.Tests) false ;;
        *.Simulator.Tests | *.Codec.Tests | *.Transport.Tests) [ "$scope" = rest ] ;;
        *) [ "$scope" = quick ] ;;
    esac
}

# filter_of PROJECT-NAME: the runner's arguments for this scope, one per line.
filter_of() {
    case $scope:$1 in
        quick:*.Daemon.Tests) printf '%s\n' --filter-class "${quick_daemon_tests[@]}" ;;
        rest:*.Daemon.Tests) printf '%s\n' --filter-not-class "${quick_daemon_tests[@]}" --filter-not-trait Long=only ;;
        quick:*.Storage.Tests) printf '%s\n' --filter-not-namespace '*.Crash' ;;
        rest:*.Storage.Tests) printf '%s\n' --filter-namespace '*.Crash' ;;
        upgrade:*) printf '%s\n' --explicit only --parallel none ;;
        last-upgrade:*) printf '%s\n' --explicit only --parallel none --filter-method '*.AgentUpgradeTests.*' '*.MixedWithTheLastRelease_*' ;;
        long:*.Daemon.Tests) printf '%s\n' --filter-trait Long=only Long=also ;;
        long:*.Simulator.Tests) printf '%s\n' --filter-class '*.SeedTests' ;;
        long:*.Browser.Tests) printf '%s\n' --explicit only ;;
    esac
}

# These limits only catch a hang: a shared machine may run at half its speed.
project_seconds=1800 all_seconds=3300
run_tests() {
    local name ends=$((SECONDS + all_seconds)) clockless=() of_daemons=() others=()
    reports=$(mktemp -d "$root/artifacts/test.XXXXXX")
    for name in "${selected[@]}"; do
        case $name in
            *.Fabric.Tests | *.Protocol.Tests | *.Simulator.Tests) clockless+=("$name") ;;
            *.Daemon.Tests | *.Browser.Tests) of_daemons+=("$name") ;;
            *) others+=("$name") ;;
        esac
    done
    if [ "$scope" = quick ]; then
        beside test_clockless "${others[@]}" "${of_daemons[@]}"
        return
    fi
    if [[ ${of_daemons[*]} == *ClusterRas.Daemon.Tests* ]]; then
        beside compile_programs "${others[@]}"
        [ ! -x artifacts/rasd/rasd ] || export CLUSTERRAS_RASD=${CLUSTERRAS_RASD:-$root/artifacts/rasd/rasd}
        [ ! -x artifacts/rasctl/rasctl ] || export CLUSTERRAS_RASCTL=${CLUSTERRAS_RASCTL:-$root/artifacts/rasctl/rasctl}
    else
        test_projects "$project_seconds" "${others[@]}"
    fi
    beside test_clockless "${of_daemons[@]}"
}

test_clockless() { test_projects "$all_seconds" "${clockless[@]}"; }

wanted() {
    local name=$1 part
    shift
    [ $# -gt 0 ] || return 0
    for part; do [[ ${name,,} == *"${part,,}"* ]] && return; done
    return 1
}

# What tests run besides .NET; without it they are skipped, and say so.
find_test_tools() {
    lock
    run 300 build/install-test-tools "${selected[@]}" || say "build/install-test-tools failed: tests that need what is missing are skipped"
    unlock
}

build_and_test() {
    local name needed=()
    find_sqlite
    find_dotnet
    while read -r name _; do
        [[ $name == *.Tests ]] && in_scope "$name" && wanted "$name" "$@" && selected+=("$name")
    done < <(projects tests)
    [ "${#selected[@]}" -gt 0 ] || { fault "no test project${1:+ with $* in its name}"; return; }
    # A full run also proves that the benchmarks and tools compile.
    case $scope:$# in all:0 | rest:0) ;; *) needed=("${selected[@]}") ;; esac
    [ "$scope" != long ] || export CLUSTERRAS_SLOW=1
    find_test_tools # before the build, since npm is one of them, and brings what the page is built with
    if build "${needed[@]}"; then
        run_tests
    else
        fault "build: $(head -n 1 "$build_errors" 2>/dev/null)"
    fi
}

# --- check ----------------------------------------------------------------------------------------------------------
formatted() { run 120 "$DOTNET" tool restore && run 300 "${unprofiled[@]}" "$DOTNET" csharpier "$1" .; }

# Nothing of one machine in the repository: no path of somebody's home or workplace, no host that packages come from.
# It says what it found.
words() {
    local host pattern='(^|[^[:alnum:]_.}])/([r]oot|[w]ork|home/[[:alnum:]]+)/'
    for host in $("$DOTNET" nuget list source 2>/dev/null | grep -o '://[^/: ]*'); do
        [[ $host == *nuget.org ]] || pattern+="|${host#://}"
    done
    # kdump's default SSH key has the same path on every machine.
    git rev-parse --git-dir >/dev/null && ! git grep -nIE -e "$pattern" --and --not -e '\.ssh/kdump_id_rsa'
}

lint() {
    local found
    find_dotnet
    mkdir -p "$root/artifacts"
    if formatted check; then add 1 0 0; else fault "format: run ./x format"; fi
    if found=$(words 2>&1); then
        add 1 0 0
    else
        printf '%s\n' "$found"
        fault "machine-specific path or host: ${found%%$'\n'*}"
    fi
    if run 600 build/lint/run; then add 1 0 0; else fault "linters: build/lint/run shows the findings"; fi
}

# --- verbs ----------------------------------------------------------------------------------------------------------
here=$PWD
cd "$root" || exit 2
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 TESTINGPLATFORM_TELEMETRY_OPTOUT=1
# What is built here needs no ICU; so the SDK shall not either, and a small Debian has none.
export DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1
find_home
verb=${1:-}
[ $# = 0 ] || shift
# Who only asks how a script is used has no build to wait for.
case " $* " in *" -h "* | *" --help "*)
    case $verb in
        demo) exec demo/run --help ;;
        e2e) exec tests/e2e/run --help ;;
        package | install) exec "packaging/$verb" --help ;;
        fuzz) exec tests/fuzz/run --help ;;
        chaos) exec tests/chaos/run --help ;;
        containers) exec tests/integration/run --help ;;
    esac
esac
case $verb in
    build) build ;;
    test)
        case ${1:-} in
            '') scope=quick ;;
            --all | --rest | --long) scope=${1#--} && shift ;;
            -*) usage >&2 && exit 2 ;;
        esac
        build_and_test "$@"
        finish ;;
    suites)
        # shellcheck source=tests/suites.sh
        . tests/suites.sh
        suites "$@" ;;
    native) build && exec native/test ;;
    package | install)
        # The kernel module alone needs no .NET, and neither does a repository.
        if [[ ${1:-} != repo && " $*" != *" --kernel"* && " $*" != *" --sign-"* && (-z ${CLUSTERRAS_RASD:-} || -z ${CLUSTERRAS_RASCTL:-}) ]]; then
            find_dotnet; lock; fetch_page_packages; unlock
        fi
        cd "$here" && exec "$root/packaging/$verb" "$@" ;;
    fuzz) build ClusterRas.Fuzz && cd "$here" && exec "$root/tests/fuzz/run" "$@" ;;
    lint) lint; finish ;;
    compat) exec build/compat/run ;;
    check) lint; build_and_test; finish ;;
    format) find_dotnet; formatted format ;;
    e2e)
        [ $# -gt 0 ] || exec tests/e2e/run
        if [[ $1 == schedulers || $1 == pacemaker ]]; then
            find_sqlite
            build ClusterRas.Node ClusterRas.Ctl && exec "tests/$1/run" "${@:2}"
            exit
        fi
        if [ "$1" = etcd ]; then
            find_sqlite
            build ClusterRas.EtcdE2e ClusterRas.Chaos ClusterRas.Node ClusterRas.Ctl && compile_ahead && exec tests/etcd/run "${@:2}"
            exit
        fi
        if [ "$1" = upgrade ]; then
            case ${*:2} in
                '') scope=upgrade ;;
                --quick) scope=last-upgrade ;;
                *) refuse "usage: ./x e2e upgrade [--quick]" ;;
            esac
            build_and_test Daemon
            finish
            exit
        fi
        if [ "$1" = kubernetes ]; then
            find_dotnet; lock; fetch_page_packages; unlock
            compile_programs && exec tests/kubernetes/run "${@:2}"
            exit
        fi
        if [ "$1" = ansible ]; then
            find_dotnet; lock; fetch_page_packages; unlock
            exec tests/ansible/run "${@:2}"
        fi
        [ "$1" != install ] || { CLUSTERRAS_SYSROOT=$(packaging/sysroot "$(uname -m)") && export CLUSTERRAS_SYSROOT; }
        ! guests_run_rasctl "$@" || { find_dotnet; compile_ahead Ctl rasctl; }
        build_e2e && exec tests/e2e/run "$@" ;;
    demo)
        without_agent=1
        if [[ " $* " == *" --kernel "* ]]; then
            build_kernel_demo && exec demo/run "$@"
            exit
        fi
        find_sqlite
        build ClusterRas.Demo ClusterRas.Ctl && compile_ahead || exit
        [ -n "${CLUSTERRAS_RASD:-}" ] || build ClusterRas.Node || exit
        exec demo/run "$@" ;;
    chaos)
        without_agent=1
        find_sqlite
        build && compile_ahead && exec tests/chaos/run "$@" ;;
    containers)
        find_sqlite
        build && compile_programs && exec tests/integration/run "$@" ;;
    replay)
        files=()
        for file; do [[ $file == /* ]] || file=$here/$file; files+=("$file"); done
        build && exec "$(program ClusterRas.Simulator)" replay "${files[@]}" ;;
    sim)
        find_sqlite
        # A life is over before its memory needs collecting: a fifth more of them in the same time. And .NET's own code is faster when it
        # is compiled for this machine, like ours, than as it is shipped: some lives in a hundred more.
        # A sweep of minutes also has time to be compiled anew for what it does most.
        [[ " $* " != *" --for "* ]] || export DOTNET_TieredCompilation=1
        build && DOTNET_GCgen0size=0xC000000 DOTNET_ReadyToRun=0 exec "$(program ClusterRas.Simulator)" "$@" ;;
    reach)
        find_sqlite
        build && exec tests/simulator-tests/reach/run "$@" ;;
    mutants)
        build && exec "$(program ClusterRas.Mutants)" "$@" ;;
    bench)
        [ -d bench ] || refuse "bench: not yet. There is no benchmark here."
        [ $# -gt 0 ] || { projects bench; exit 0; }
        name=$(projects "bench/$1" | cut -d' ' -f1)
        [ -n "$name" ] || refuse "no benchmark bench/$1; there are: $(projects bench | cut -d/ -f2 | tr '\n' ' ')"
        bench=$1
        case $1 in topology) ahead=(Ctl rasctl) ;; *) ahead=(Node rasd) ;; esac
        shift
        find_sqlite
        build && compile_ahead "${ahead[@]}" || exit
        [ "$bench" != evidence ] || compile_ahead Ctl rasctl || exit
        [[ $bench != fleet && $bench != site ]] || compile_ahead Ctl rasctl || exit
        [ ! -x "bench/$bench/run" ] || exec "bench/$bench/run" "$@"
        exec "$(program "$name")" "$@" ;;
    help | -h | --help) usage ;;
    *) usage >&2; exit 2 ;;
esac
