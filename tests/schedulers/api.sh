# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # shares variables with suite.sh
# The controller as a client of the API server: its watch, other writers, roles and credentials.
synthetic=250
base_settings='{interval_ms: 1000}'
settings '{}'
with_checks
set_up

# configure JQ-FILTER
configure() { jq "$1" direct.kubeconfig >kubeconfig.new && mv kubeconfig.new clusterras.kubeconfig; }
lists() { grep -c '^200 GET /api/v1/nodes?limit=100$' relay.log; }
connections_are() { equal "$(ss -Htnp state established 'dport = :8001' | grep -c "pid=${pids[$1]},")" "$2"; }

# Only a view that is up to date shows that the taint is gone.
sees_changes() {
    kube taint node "$1" clusterras/drained- >>kubectl.log
    eventually is_drained "$1" 'check disk: broken'
}

cp clusterras.kubeconfig direct.kubeconfig
spawn relay python3 "$here/relay.py"
configure '.clusters[0].cluster = {server: "http://127.0.0.1:8001"}'
start_cluster
admin transfer --to n1 >>report.log || shows '.master == "n1"' status
eventually shows '.node == "n1" and .known_count == 3 and .problems == []' scheduler status
before=$(lists)
fault n2 2
eventually is_drained n2 'check disk: broken'
sees_changes n2
equal "$(lists)" "$before"
grep -q 'limit=100&continue=' relay.log
passed "the Nodes are listed once, in pages, and then watched"

touch race
panic raced
equal "$(state n3)" "false|race=:NoSchedule|site=:NoSchedule|clusterras/failed=$incident:NoSchedule|n3|panic: raced|$incident"
grep -q '^409 PATCH /api/v1/nodes/n3?' relay.log
kube taint node n3 race- >>kubectl.log
boot n3
all_up
eventually is_free n3
passed "a taint that another writer adds during a mark is kept"

stop_server
eventually has_problem scheduler_unavailable
touch expire
start_server
eventually grep -q '^410' relay.log
eventually has_problem scheduler_unavailable false
next_pass
before=$(lists)
sees_changes n2
equal "$(lists)" "$before"
passed "the watch returns after a restart of the API server, and after its version has expired"

admin transfer --to n2 >>report.log
fault n3 2
eventually is_blocked n3 'cap is reached'
is_free n3
eventually connections_are n1 0
fault n2 0
eventually is_drained n3 'check disk: broken'
is_free n2
passed "the next master counts the drains of the last, which stops watching"

openssl req -new -newkey rsa:2048 -nodes -subj /CN=clusterras -keyout client.key 2>>openssl.log |
    openssl x509 -req -CA server.crt -CAkey server.key -set_serial 2 -out client.crt 2>>openssl.log
install /dev/stdin plugin <<END
#!/bin/sh
echo >>'$PWD/plugin.log'
jq -n --rawfile crt '$PWD/client.crt' --rawfile key '$PWD/client.key' '{apiVersion: "client.authentication.k8s.io/v1", kind: "ExecCredential",
    status: {clientCertificateData: \$crt, clientKeyData: \$key, expirationTimestamp: (now + 12 | todate)}}'
END
configure '.clusters[0].cluster["proxy-url"] = "http://127.0.0.1:8001" |
    .users[0].user = {exec: {apiVersion: "client.authentication.k8s.io/v1", command: "./plugin", interactiveMode: "Never"}}'
eventually grep -q '^CONNECT 127.0.0.1:6443' relay.log
eventually eval '(($(wc -l <plugin.log) > 3))'
sees_changes n3
eventually connections_are n2 1
passed "a plugin's client certificate is renewed, and one connection through proxy-url carries everything"

kube patch clusterrole clusterras --type=json --patch '[{"op": "replace", "path": "/rules/0/verbs", "value": ["get", "list", "patch"]}]' >>kubectl.log
configure .
eventually grep -q 'cannot watch the Nodes.*Forbidden' n2.log
sees_changes n3
fault n3 0
eventually is_free n3
shows '.problems == []' scheduler status
passed "with the role of release 0.5.0, which cannot watch, each pass lists the Nodes"
