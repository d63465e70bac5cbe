"""Runs every function of examples/python/client.py at once, while a test injects faults.

Usage: python_example_load.py ENDPOINTS. Each line of input is answered once every part has made
progress since that line. At the end of the input, it prints what each part did as JSON.
"""

import json
import os
import sys
import threading
import time
import traceback
from collections.abc import Callable

from basekv.v1 import kv_pb2 as pb
from basekv.v1.kv_pb2_grpc import KVStub
from client import call, connect, load, lock, watch

KEYS_PER_LOAD = 500
kv = KVStub(connect(sys.argv[1].split(",")))
stopping = threading.Event()
increments: list[int] = []
watched: list[int] = []
locked: list[int] = []
loaded: list[int] = []
parts = {"increments": increments, "watched": watched, "locked": locked, "loaded": loaded}


def increment() -> None:
    increments.append(call(kv.Increment, pb.IncrementRequest(key=b"counter/n")).value)


def follow() -> None:
    for event in watch(kv, b"counter/"):
        watched.append(int(event.value))


def add_under_lock() -> None:
    with lock(kv, b"lock") as guard:
        total = int(call(kv.Get, pb.GetRequest(key=b"total")).value or 0) + 1
        write = pb.TxnWrite(key=b"total", value=b"%d" % total)
        if call(kv.Txn, pb.TxnRequest(checks=[guard], writes=[write])).succeeded:
            locked.append(total)


def load_more() -> None:
    load(kv, ((b"loaded/%d/%d" % (len(loaded), n), b"v") for n in range(KEYS_PER_LOAD)))
    loaded.append(KEYS_PER_LOAD)
    time.sleep(0.1)


def start(step: Callable[[], None]) -> threading.Thread:
    def repeat() -> None:
        try:
            while not stopping.is_set():
                step()
        except Exception:
            traceback.print_exc()
            os._exit(1)

    thread = threading.Thread(target=repeat, daemon=True)
    thread.start()
    return thread


def wait_for(values: list[int], count: int) -> None:
    while len(values) < count:
        time.sleep(0.05)


increment()
start(follow)
wait_for(watched, 1)
writers = [start(step) for step in (increment, add_under_lock, add_under_lock, load_more)]
for _ in sys.stdin:
    # With round robin, a few more calls than there are nodes reach each node.
    for values, count in [(values, len(values) + 5) for values in parts.values()]:
        wait_for(values, count)
    wait_for(watched, len(increments))
    print("progress", flush=True)
stopping.set()
for writer in writers:
    writer.join()
wait_for(watched, len(increments))
print(json.dumps(parts), flush=True)
os._exit(0)
