"""Stands in for the kernel module: sends the panic report of docs/internals/kernel-module.md. Usage: signed-panic.py crash-notify.conf [CGROUP]

With a cgroup it also sends a synthetic log, in which a task of that cgroup was running."""
import hmac, os, socket, struct, subprocess, sys
lines = [line.split() for line in open(sys.argv[1]) if len(line.split()) > 1]
conf, event = {line[0]: line[1] for line in lines}, os.urandom(16)
key, peers = bytes.fromhex(conf["key"]), [line for line in lines if line[0] == "peer"]


def send(kind, peer, number, body=b""):
    data = b"\0RAS\1" + struct.pack(">BBBII16s16sHHIIIQ", kind, 4, 0, int(conf["node"]), int(peer[1]), bytes.fromhex(conf["boot"]),
                                    event, int(conf["counter"]), len(body), number, len(body), 0, 0) + body
    socket.socket(type=socket.SOCK_DGRAM).sendto(data + hmac.digest(key, data, "sha256"), (peer[2], int(peer[3])))


for number, peer in enumerate(peers * 3, 1):
    send(1, peer, number)
for cgroup in sys.argv[2:]:
    log = f"""[    9.000000] Kernel panic - not syncing: synthetic
[    9.000000] Call Trace:
[    9.000000]  panic+0x118/0x2f4
[    9.000000]  test_fault+0x16/0x20
** running task: pid=312 uid=0 comm=a.out cgroup={cgroup} **
"""
    cipher = ["openssl", "enc", "-aes-256-ctr", "-K", hmac.digest(key, b"clusterras log key 1", "sha256").hex(), "-iv", event[:12].hex() + "0" * 8]
    for peer in peers:
        send(4, peer, 0, subprocess.check_output(cipher, input=log.encode()))
