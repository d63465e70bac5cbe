"""Calls a node through Python grpcio, with message types built from the node's own descriptors.

Usage: grpcio_client.py ADDRESS DESCRIPTOR... (base64, imports first). Prints what it observed as JSON.
"""
import base64
import json
import sys

import grpc
from google.protobuf import descriptor_pool, message_factory

pool = descriptor_pool.DescriptorPool()
for descriptor in sys.argv[2:]:
    pool.AddSerializedFile(base64.b64decode(descriptor))
message_class = getattr(message_factory, "GetMessageClass", None) or message_factory.MessageFactory(pool).GetPrototype
channel = grpc.insecure_channel(sys.argv[1], [("grpc.enable_http_proxy", 0)])


def method(name, kind):
    found = pool.FindServiceByName("basekv.v1.KV").methods_by_name[name]
    request, reply = message_class(found.input_type), message_class(found.output_type)
    return kind(f"/basekv.v1.KV/{name}", lambda fields: request(**fields).SerializeToString(), reply.FromString)


put, get = method("Put", channel.unary_unary), method("Get", channel.unary_unary)
scan, pipeline = method("Scan", channel.unary_stream), method("Pipeline", channel.stream_stream)

put({"key": b"py/gzip", "value": b"x" * 500_000}, compression=grpc.Compression.Gzip, timeout=30 * 24 * 3600)
reply, call = get.with_call({"key": b"py/gzip"})
frames = ({"ops": [{"id": i, "put": {"key": b"py/%d" % i, "value": b"v"}}]} for i in range(1, 101))
answered = sum(len(frame.results) for frame in pipeline(frames))
print(json.dumps({
    "valueBytes": len(reply.value),
    "store": dict(call.initial_metadata())["store-name"],
    "answered": answered,
    "scanned": sum(len(page.items) for page in scan({"start": b"py/", "end": b"py0"})),
    "oversized": put.future({"key": b"py/large", "value": b"x" * 5_000_000}).code().name,
}))
