# shellcheck shell=bash
# Progress output for ./x demo --kernel.

# step TITLE COMMAND...: runs it in this shell and prints its time, with a line every 10 s meanwhile.
step() {
    local start=$SECONDS ticker status=0
    echo "==> $1"
    # The ticker ends on a line, or when this shell and its children are gone.
    exec {ticker}> >(while read -rt 10 _; (($? > 128)); do echo "    still running after $((SECONDS - start)) s"; done)
    "${@:2}" || status=$?
    echo >&"$ticker"
    exec {ticker}>&-
    if ((status == 0)); then echo "    done in $((SECONDS - start)) s"; else echo "    failed after $((SECONDS - start)) s"; fi
    return "$status"
}
