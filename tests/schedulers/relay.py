"""Stands between the controller and the test's API server, and logs each request. Started by api.sh.

On port 8001 it takes plain HTTP and adds the controller's token, or is a proxy that tunnels to that server only.
The file "race" lets an administrator in before the next patch of n3. The file "expire" makes the next watch too old.
"""

import http.client
import http.server
import json
import os
import re
import select
import socket
import ssl
import subprocess

SERVER = ("127.0.0.1", 6443)
TLS = ssl.create_default_context(cafile="server.crt")
with open("direct.kubeconfig", encoding="utf-8") as kubeconfig:
    TOKEN = json.load(kubeconfig)["users"][0]["user"]["token"]


def take(name):
    try:
        os.remove(name)
        return True
    except FileNotFoundError:
        return False


class Relay(http.server.BaseHTTPRequestHandler):
    def forward(self):
        path = self.path
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.command == "PATCH" and path.startswith("/api/v1/nodes/n3?") and take("race"):
            subprocess.run(["kubectl", "--kubeconfig=admin.kubeconfig", "taint", "node", "n3", "race:NoSchedule"], check=True)
        if "watch=true" in path and take("expire"):
            path = re.sub(r"resourceVersion=\d+", "resourceVersion=1", path)
        server = http.client.HTTPSConnection(*SERVER, context=TLS)
        headers = {"Authorization": f"Bearer {TOKEN}", "Content-Type": self.headers.get("Content-Type", "")}
        server.request(self.command, path, body, headers)
        answer = server.getresponse()
        print(answer.status, self.command, path, flush=True)
        self.send_response_only(answer.status)
        self.end_headers()
        while line := answer.readline():
            if b'"code":410' in line:
                print("410 in a watch", flush=True)
            self.wfile.write(line)

    do_GET = do_PATCH = do_POST = forward

    def do_CONNECT(self):
        print("CONNECT", self.path, flush=True)
        with socket.create_connection(SERVER) as server:
            self.send_response_only(200)
            self.end_headers()
            other = {server: self.connection, self.connection: server}
            while True:
                for end in select.select(list(other), [], [])[0]:
                    if not (data := end.recv(65536)):
                        return
                    other[end].sendall(data)


http.server.ThreadingHTTPServer(("127.0.0.1", 8001), Relay).serve_forever()
