"""Stands in for the kernel module: sends the panic report of docs/kernel-module.md. Usage: signed-panic.py crash-notify.conf"""
import hmac, os, socket, struct, sys
lines = [line.split() for line in open(sys.argv[1]) if len(line.split()) > 1]
conf, event = {line[0]: line[1] for line in lines}, os.urandom(16)
for number, (_, peer, host, port, _) in enumerate([line for line in lines if line[0] == "peer"] * 3, 1):
    data = b"\0RAS\1" + struct.pack(">BBBII16s16sHHIIIQ", 1, 4, 0, int(conf["node"]), int(peer), bytes.fromhex(conf["boot"]),
                                    event, int(conf["counter"]), 0, number, 0, 0, 0)
    socket.socket(type=socket.SOCK_DGRAM).sendto(data + hmac.digest(bytes.fromhex(conf["key"]), data, "sha256"), (host, int(port)))
