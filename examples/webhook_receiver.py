#!/usr/bin/env python3
"""Prints each ClusterRas notification once. Usage: webhook_receiver.py HOST PORT"""

import json
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer

seen: set[str] = set()


class Receiver(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        try:
            body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            key = str(body["id"])
        except (KeyError, TypeError, ValueError):
            self.send_error(400, "Expected a notification in the plain format")
            return

        # Delivery is at least once; a repeat has the same id.
        if key not in seen:
            seen.add(key)
            print(json.dumps(body), flush=True)
        self.send_response(204)
        self.end_headers()

    def log_request(self, code: object = "-", size: object = "-") -> None:
        """Suppresses the access log."""


if __name__ == "__main__":
    if len(sys.argv) != 3 or not sys.argv[2].isdecimal():
        sys.exit(__doc__)
    HTTPServer((sys.argv[1], int(sys.argv[2])), Receiver).serve_forever()
