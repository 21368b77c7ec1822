# shellcheck shell=bash
# ./x suites: runs the suites of suites.txt one after the other, and keeps the last result of each. It uses the functions of ./x.

suite_results=artifacts/suites
suite_seconds=${X_SUITE_SECONDS:-14400} # only catches a hang
suite_names=()
declare -A suite_commands=()

suites_usage() {
    cat <<'TEXT'
usage: ./x suites            list the on-demand suites, each with its last result
       ./x suites --all      forget those results and run every suite; this takes hours
       ./x suites --resume   run those that have not passed; the ones that failed come last
       ./x suites NAME...    run these
A failure does not stop the run. Results and logs are in artifacts/suites. Most suites need root.
TEXT
}

read_suites() {
    local name command
    while read -r name command; do
        [[ -n $name && $name != '#'* ]] || continue
        suite_names+=("$name")
        suite_commands[$name]=$command
    done <tests/suites.txt
}

# suite_result NAME: "RESULT SECONDS COMMIT TIME"; RESULT is passed, failed, not-set-up, timed-out, unfinished or not-run.
suite_result() { cat "$suite_results/$1.result" 2>/dev/null || echo 'not-run - - -'; }

list_suites() {
    local name result seconds commit started format='%-15s %-11s %7s  %-15s %-17s  %s\n'
    # shellcheck disable=SC2059 # one format for the header and the rows
    {
        printf "$format" SUITE RESULT SECONDS COMMIT 'STARTED (UTC)' COMMAND
        for name in "${suite_names[@]}"; do
            read -r result seconds commit started < <(suite_result "$name")
            printf "$format" "$name" "$result" "$seconds" "$commit" "$started" "${suite_commands[$name]}"
        done
    }
}

run_suite() {
    local name=$1 began=$SECONDS log=$suite_results/$1.log commit started result command
    commit=$(git describe --always --dirty --exclude '*' 2>/dev/null) || commit=unknown
    TZ=UTC printf -v started '%(%FT%H:%M)T' -1
    read -ra command <<<"${suite_commands[$name]}"
    # Recorded first, so that a run that is killed leaves no earlier pass behind.
    echo "unfinished - $commit $started" >"$suite_results/$name.result"
    say "$name: ${command[*]} > $log"
    run "$suite_seconds" "${command[@]}" >"$log" 2>&1 8>&-
    case $? in
        0) result=passed ;;
        2) result=not-set-up ;;
        *) if ((SECONDS - began >= suite_seconds)); then result=timed-out; else result=failed; fi ;;
    esac
    # Some suites exit with 0 when they could not run, and say so in their last line.
    [[ $result != passed || $(tail -n 1 "$log") != '0 passed, '* ]] || result=not-set-up
    echo "$result $((SECONDS - began)) $commit $started" >"$suite_results/$name.result"
    if [ "$result" = passed ]; then
        add 1 0 0
    else
        tail -n 15 "$log" | sed 's/^/    /'
        fault "$name: $result; see $log"
    fi
}

suites() {
    local name chosen=() again=()
    read_suites
    case $* in
        -h | --help) suites_usage && return ;;
        --all | --resume) ;;
        *)
            (($#)) || { list_suites && return; }
            for name; do
                [[ -n $name && -n ${suite_commands[$name]:-} ]] ||
                    refuse "no suite \"$name\"; give --all, --resume, or some of: ${suite_names[*]}"
            done ;;
    esac

    mkdir -p "$suite_results"
    exec 8>"$suite_results/.lock"
    flock -n 8 || refuse "another ./x suites runs in this checkout"
    case $1 in
        --all) rm -f "$suite_results"/*.result && chosen=("${suite_names[@]}") ;;
        --resume)
            for name in "${suite_names[@]}"; do
                case $(suite_result "$name") in
                    passed\ *) ;;
                    not-run\ * | unfinished\ *) chosen+=("$name") ;;
                    *) again+=("$name") ;;
                esac
            done ;;
        *) chosen=("$@") ;;
    esac
    for name in "${chosen[@]}" "${again[@]}"; do run_suite "$name"; done
    list_suites
    finish
}
