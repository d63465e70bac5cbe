"""An MQTT 5 client on paho-mqtt 1.6 or 2. Prints what it observes as JSON.

Usage: paho_client.py PORT LISTENER CA_FILE CLIENT_ID subscribe|request|receive
"""
import json
import queue
import sys

import paho.mqtt.client as mqtt
from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties
from paho.mqtt.subscribeoptions import SubscribeOptions

TIMEOUT_SECONDS = 60
port, listener, ca_file, client_id, step = sys.argv[1:]
topic = f"paho/{listener}"


def properties(packet_type, **values):
    result = Properties(packet_type)
    for name, value in values.items():
        setattr(result, name, value)
    return result


api = [mqtt.CallbackAPIVersion.VERSION1] if hasattr(mqtt, "CallbackAPIVersion") else []
transport = "websockets" if listener.startswith("ws") else "tcp"
client = mqtt.Client(*api, client_id=client_id, protocol=mqtt.MQTTv5, transport=transport)
if listener in ("tls", "wss"):
    client.tls_set(ca_file)
connacks, replies, messages = queue.Queue(), queue.Queue(), queue.Queue()
client.on_connect = lambda _client, _data, flags, *_: connacks.put(bool(flags["session present"]))
client.on_subscribe = lambda _client, _data, _id, codes, *_: replies.put([code.value for code in codes])
client.on_publish = lambda *_: replies.put(True)
client.on_message = lambda _client, _data, message: messages.put(message)
client.connect(
    "127.0.0.1", int(port), clean_start=False, properties=properties(PacketTypes.CONNECT, SessionExpiryInterval=600)
)
client.loop_start()
seen = {"sessionPresent": connacks.get(timeout=TIMEOUT_SECONDS)}

if step == "subscribe":
    identifier = properties(PacketTypes.SUBSCRIBE, SubscriptionIdentifier=7)
    client.subscribe(topic, options=SubscribeOptions(qos=2), properties=identifier)
    seen["granted"] = replies.get(timeout=TIMEOUT_SECONDS)
elif step == "request":
    request = properties(
        PacketTypes.PUBLISH, ResponseTopic="replies", CorrelationData=b"42", UserProperty=[("b", "1"), ("a", "2")]
    )
    client.publish(topic, "request", qos=2, properties=request)
    seen["acknowledged"] = replies.get(timeout=TIMEOUT_SECONDS)
else:
    message = messages.get(timeout=TIMEOUT_SECONDS)
    seen.update(message.properties.json(), payload=message.payload.decode())

client.disconnect()
client.loop_stop()
print(json.dumps(seen))
