# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # shares variables with suite.sh
# The controller beside 2,000 other nodes, which exist only in the scheduler. The cap in a storm is a unit test.
synthetic=2000
with_checks
set_up
start_cluster
admin transfer --to n1 >>report.log || shows '.master == "n1"' status
eventually shows '.node == "n1" and .known_count == 3' scheduler status

panic 'among many'
is_marked n3 "$incident" 'panic: among many'
admin events show "$incident" --json |
    jq -r '"     panic to mark: \((.attachments[] | select(.name == "scheduler-mark").unix_ms) - .opened_unix_ms) ms"'
boot n3
eventually is_free n3
fault n2 2
eventually is_drained n2 'check disk: broken'
passed "nodes are marked, released and drained in a scheduler of 2,000 nodes"

admin nodes quarantine 'n[1-3]' --why 'a "rack" #7; State=RESUME' >>report.log
for node in n1 n2 n3; do eventually is_drained "$node" 'quarantine: *a rack #7; State=RESUME*'; done
fault n2 0
admin nodes release 'n[1-3]' --why fine >>report.log
for node in n1 n2 n3; do eventually is_free "$node"; done
has_problem scheduler_step_failed false
passed "several nodes are drained and released together"
