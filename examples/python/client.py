"""Uses base-kv from Python, and keeps working when a node is killed or freezes.

Copy the functions that you need. docs/http-keys.md shows how to generate the stubs and run it.
"""

import os
import random
import socket
import threading
import time
import uuid
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from urllib.parse import urlsplit

import grpc
from basekv.v1 import kv_pb2 as pb
from basekv.v1.kv_pb2_grpc import KVStub

ATTEMPT_TIMEOUT_S = 10
RETRY_FOR_S = 60
# It must outlast a failover, which includes the time to notice a frozen node.
LOCK_TTL_S = 20
CHUNK_KEYS = 2_000
CHUNK_BYTES = 1_000_000

# After these, the request may or may not have been applied.
TRANSIENT_STATUSES = {
    grpc.StatusCode.UNAVAILABLE,
    grpc.StatusCode.UNKNOWN,
    grpc.StatusCode.DEADLINE_EXCEEDED,
}
TRANSIENT_RESULTS = {pb.TRY_LATER, pb.BAD_VERSION, pb.OUTCOME_UNKNOWN}


def connect(endpoints: Iterable[str]) -> grpc.Channel:
    """Opens one channel to all nodes, each given as "host", "host:port" or "http://host:port"."""
    # A target with several addresses takes no names. For one name with an address
    # for each node, use the target "dns:///NAME:PORT".
    addresses = []
    for endpoint in endpoints:
        url = urlsplit("//" + endpoint.strip().removeprefix("http://"))
        # The name of a stopped container does not resolve. This channel will not use that node.
        with suppress(socket.gaierror):
            addresses.append(f"{socket.gethostbyname(url.hostname)}:{url.port or 7701}")
    if not addresses:
        raise ConnectionError("none of the endpoints has an IPv4 address")
    options = {
        # The default policy can wait long for a frozen node, which still accepts connections.
        "grpc.lb_policy_name": "round_robin",
        "grpc.max_reconnect_backoff_ms": 2_000,
        # A frozen node closes no connection, so only an unanswered ping reveals it.
        "grpc.keepalive_time_ms": 2_000,
        "grpc.keepalive_timeout_ms": 3_000,
        "grpc.http2.ping_timeout_ms": 3_000,
        "grpc.keepalive_permit_without_calls": 1,
        "grpc.http2.max_pings_without_data": 0,
        "grpc.max_receive_message_length": -1,
    }
    return grpc.insecure_channel("ipv4:" + ",".join(addresses), list(options.items()))


def is_transient(error: grpc.RpcError) -> bool:
    is_bad_version = ("base-kv-code", "BadVersion") in (error.trailing_metadata() or ())
    return error.code() in TRANSIENT_STATUSES or is_bad_version


def back_off() -> None:
    time.sleep(random.uniform(0.05, 0.5))


def call[Request, Reply](method: Callable[..., Reply], request: Request) -> Reply:
    """Makes a unary call through a failover, and applies a write only once.

    Remove and DeleteRange ignore the idempotency key. If this raises a transient error,
    the outcome of a write is unknown.
    """
    metadata = [("idempotency-key", str(uuid.uuid4()))]
    deadline = time.monotonic() + RETRY_FOR_S
    while True:
        try:
            return method(request, metadata=metadata, timeout=ATTEMPT_TIMEOUT_S)
        except grpc.RpcError as error:
            if not is_transient(error) or time.monotonic() > deadline:
                raise
        back_off()


def prefix_span(prefix: bytes) -> pb.KeySpan:
    stem = prefix.rstrip(b"\xff")
    return pb.KeySpan(start=prefix, end=stem[:-1] + bytes([stem[-1] + 1]) if stem else None)


def watch(kv: KVStub, prefix: bytes) -> Iterator[pb.WatchEvent]:
    """Yields the existing keys and then each change once, through an outage of any length.

    If changes were lost, it raises OUT_OF_RANGE. Discard your state then, and watch again.
    """
    request = pb.WatchRequest(span=prefix_span(prefix), initial=True)
    while True:
        pages = kv.Watch(request)
        try:
            for page in pages:
                yield from page.events
                request.cursor = page.cursor
        except grpc.RpcError as error:
            if not is_transient(error):
                raise
        finally:
            pages.cancel()
        back_off()


@contextmanager
def lock(kv: KVStub, key: bytes) -> Iterator[pb.TxnCheck]:
    """Waits for a lock and holds it.

    A paused holder can lose the lock without noticing, so add the yielded check to each
    Txn that needs the lock. Its revision is the fencing token for other systems.
    """
    held = acquire(kv, key)
    released = threading.Event()

    def renew() -> None:
        while not released.wait(LOCK_TTL_S / 5):
            with suppress(grpc.RpcError):
                if not call(kv.Renew, held).alive:
                    return

    threading.Thread(target=renew, daemon=True).start()
    try:
        yield pb.TxnCheck(key=key, revision=held.revision)
    finally:
        released.set()
        # If this fails, the TTL frees the lock.
        with suppress(grpc.RpcError):
            call(kv.Remove, pb.RemoveRequest(keys=[held]))


def acquire(kv: KVStub, key: bytes) -> pb.KeyAt:
    """The queue only orders the waiters. Creating the key is what takes the lock."""
    create = pb.TxnRequest(
        checks=[pb.TxnCheck(key=key, revision=0)],
        writes=[pb.TxnWrite(key=key, value=b"", ttl_ms=LOCK_TTL_S * 1_000)],
    )
    request = pb.AwaitLockRequest(key=key)
    while True:
        replies = kv.AwaitLock(request)
        try:
            for reply in replies:
                request.ticket = reply.ticket
                if reply.is_next:
                    created = call(kv.Txn, create)
                    if created.succeeded:
                        return pb.KeyAt(key=key, revision=created.revision)
                    break
        except grpc.RpcError as error:
            if not is_transient(error):
                raise
        finally:
            replies.cancel()
        back_off()


def load(kv: KVStub, items: Iterable[tuple[bytes, bytes]]) -> None:
    """Writes many keys through Pipeline, which is much faster than a call for each.

    A retried put can be applied twice, and its first attempt can arrive late. So load only
    keys that get no other value meanwhile, and use `call` for writes that must happen once.
    """
    chunk: dict[bytes, bytes] = {}
    size = 0
    for key, value in items:
        if len(chunk) == CHUNK_KEYS or size + len(key) + len(value) > CHUNK_BYTES:
            put_all(kv, chunk)
            chunk, size = {}, 0
        chunk[key] = value
        size += len(key) + len(value)
    put_all(kv, chunk)


def put_all(kv: KVStub, chunk: dict[bytes, bytes]) -> None:
    pending = {
        number: pb.PipelineOp(id=number, put=pb.PutRequest(key=key, value=value))
        for number, (key, value) in enumerate(chunk.items(), 1)
    }
    deadline = time.monotonic() + RETRY_FOR_S
    problem = ""
    while pending:
        frame = pb.PipelineRequest(ops=pending.values())
        try:
            for reply in kv.Pipeline(iter([frame]), timeout=ATTEMPT_TIMEOUT_S):
                for result in reply.results:
                    if result.code == pb.OK:
                        del pending[result.id]
                    elif result.code in TRANSIENT_RESULTS:
                        problem = result.message
                    else:
                        key = pending[result.id].put.key
                        raise RuntimeError(f"cannot write {key!r}: {result.message}; {result.hint}")
        except grpc.RpcError as error:
            if not is_transient(error):
                raise
            problem = error.details()
        if pending:
            if time.monotonic() > deadline:
                raise TimeoutError(f"{len(pending)} puts were not confirmed: {problem}")
            back_off()


def main() -> None:
    endpoints = os.environ.get("BASE_KV_ENDPOINTS", "127.0.0.1:7701,127.0.0.1:7702,127.0.0.1:7703")
    with connect(endpoints.split(",")) as channel:
        kv = KVStub(channel)

        load(kv, ((b"example/users/%d" % n, b"user %d" % n) for n in range(10_000)))
        print("users:", call(kv.Count, prefix_span(b"example/users/")).count)

        visits = call(kv.Increment, pb.IncrementRequest(key=b"example/visits")).value
        print("visits:", visits)

        report = pb.TxnWrite(key=b"example/reports/latest", value=b"%d visits" % visits)
        with lock(kv, b"example/lock") as guard:
            if not call(kv.Txn, pb.TxnRequest(checks=[guard], writes=[report])).succeeded:
                raise RuntimeError("the lock was lost")

        for event in watch(kv, b"example/reports/"):
            print("watched:", event.key.decode(), "=", event.value.decode())
            break


if __name__ == "__main__":
    main()
