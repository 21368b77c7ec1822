#!/usr/bin/env python3
"""A ClusterRas handler that subscribes over gRPC; see docs/reference/grpc-api.md. Usage: subscriber.py HOST:PORT [CREDENTIALS_DIR]"""

from __future__ import annotations

import sys
import time
from pathlib import Path

import grpc
from clusterras.v1 import events_pb2, events_pb2_grpc, log_pb2

SUBSCRIPTION = events_pb2.SubscribeRequest(
    name="evacuate",
    kinds=[log_pb2.EVENT_KIND_PANIC, log_pb2.EVENT_KIND_KERNEL_REBOOT, log_pb2.EVENT_KIND_SILENT],
    deadline_ms=10_000,
    required=True,
    idempotent=True,
)


def evacuate(call: events_pb2.HandlerCall) -> str:
    """Put your work here. It has call.deadline_ms, and may run twice for one call.incident."""
    return f"{'drill on' if call.drill else 'failure of'} {call.victim_node_name}"


def serve(events: events_pb2_grpc.EventsStub) -> None:
    for call in events.Subscribe(SUBSCRIPTION):
        result = events_pb2.CompleteRequest(incident=call.incident, term=call.term, handler=SUBSCRIPTION.name)
        try:
            result.message, result.outcome = evacuate(call), log_pb2.HANDLER_OUTCOME_DONE
        except Exception as error:
            result.message, result.outcome = str(error), log_pb2.HANDLER_OUTCOME_FAILED
        print(f"incident {call.incident}: {result.message}", flush=True)
        try:
            events.Complete(result, timeout=5)
        except grpc.RpcError as error:
            # NOT_FOUND: past the deadline, or already answered.
            if error.code() != grpc.StatusCode.NOT_FOUND:
                raise


def connect(address: str, credentials: str | None) -> grpc.Channel:
    options = [("grpc.enable_http_proxy", 0)]
    if credentials is None:
        return grpc.insecure_channel(address, options)
    files = [Path(credentials, name).read_bytes() for name in ("ca.crt", "client.key", "client.crt")]
    return grpc.secure_channel(address, grpc.ssl_channel_credentials(*files), options)


def main(address: str, credentials: str | None = None) -> None:
    while True:
        with connect(address, credentials) as channel:
            try:
                serve(events_pb2_grpc.EventsStub(channel))
            except grpc.RpcError as error:
                print(f"{error.details()}; reconnecting", file=sys.stderr)
        time.sleep(0.5)


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    main(*sys.argv[1:])
