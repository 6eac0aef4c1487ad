"""The packets of MQTT 3.1.1 and 5, as a client encodes and decodes them (MQTT 5, sections 2 and 3)."""
import io
from dataclasses import dataclass, field
from enum import IntEnum
from typing import Any, BinaryIO

Type = IntEnum("Type", "CLOSED CONNECT CONNACK PUBLISH PUBACK PUBREC PUBREL PUBCOMP SUBSCRIBE SUBACK UNSUBSCRIBE UNSUBACK "
                       "PINGREQ PINGRESP DISCONNECT AUTH", start=0)
V311, V5 = 4, 5
Properties = dict[str, Any]

# Name: identifier and encoding. A number is the size of an integer.
PROPERTIES: dict[str, tuple[int, int | str]] = {
    "payload_format": (0x01, 1), "message_expiry": (0x02, 4), "content_type": (0x03, "text"), "response_topic": (0x08, "text"),
    "correlation_data": (0x09, "binary"), "subscription_ids": (0x0B, "variable"), "session_expiry": (0x11, 4),
    "assigned_client_id": (0x12, "text"), "server_keep_alive": (0x13, 2), "authentication_method": (0x15, "text"),
    "authentication_data": (0x16, "binary"), "request_problem_information": (0x17, 1), "will_delay": (0x18, 4),
    "request_response_information": (0x19, 1), "response_information": (0x1A, "text"), "server_reference": (0x1C, "text"),
    "reason_string": (0x1F, "text"), "receive_maximum": (0x21, 2), "topic_alias_maximum": (0x22, 2), "topic_alias": (0x23, 2),
    "maximum_qos": (0x24, 1), "retain_available": (0x25, 1), "user_properties": (0x26, "pair"), "maximum_packet_size": (0x27, 4),
    "wildcards_available": (0x28, 1), "subscription_ids_available": (0x29, 1), "shared_available": (0x2A, 1),
}
PROPERTY_NAMES = {identifier: name for name, (identifier, _) in PROPERTIES.items()}
REPEATED = ("subscription_ids", "user_properties")  # their values are lists


@dataclass
class Packet:
    """A packet from the server. The type CLOSED stands for the end of the connection."""
    type: Type
    packet_id: int = 0
    codes: list[int] = field(default_factory=list)
    properties: Properties = field(default_factory=dict)
    session_present: bool = False
    topic: str = ""
    payload: bytes = b""
    qos: int = 0
    retain: bool = False
    duplicate: bool = False

    @property
    def code(self) -> int:
        return self.codes[0] if self.codes else 0

    @property
    def text(self) -> str:
        return self.payload.decode()


@dataclass
class Will:
    topic: str
    payload: str | bytes = "gone"
    qos: int = 1
    retain: bool = False
    properties: Properties = field(default_factory=dict)


def as_bytes(value: str | bytes) -> bytes:
    return value.encode() if isinstance(value, str) else value


def variable(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + variable(number >> 7)


def prefixed(value: str | bytes) -> bytes:
    return len(as_bytes(value)).to_bytes(2) + as_bytes(value)


def frame(kind: int, body: bytes = b"", flags: int = 0) -> bytes:
    return bytes([kind << 4 | flags]) + variable(len(body)) + body


def encode_value(encoding: int | str, value: Any) -> bytes:
    if isinstance(encoding, int):
        return int(value).to_bytes(encoding)
    if encoding == "pair":
        return prefixed(value[0]) + prefixed(value[1])
    return variable(value) if encoding == "variable" else prefixed(value)


def encode_properties(version: int, properties: Properties) -> bytes:
    if version != V5:
        assert not properties, "only MQTT 5 has properties"
        return b""
    encoded = b"".join(bytes([PROPERTIES[name][0]]) + encode_value(PROPERTIES[name][1], value)
                       for name, values in properties.items() for value in (values if name in REPEATED else [values]))
    return variable(len(encoded)) + encoded


def connect_packet(version: int, client_id: str = "", clean: bool = True, user: str | None = None, password: str | None = None,
                   keep_alive: int = 0, will: Will | None = None, **properties: Any) -> bytes:
    flags, payload = clean << 1, prefixed(client_id)
    if will:
        flags |= 0x04 | will.qos << 3 | will.retain << 5
        payload += encode_properties(version, will.properties) + prefixed(will.topic) + prefixed(will.payload)
    for flag, value in ((0x80, user), (0x40, password)):
        if value is not None:
            flags |= flag
            payload += prefixed(value)
    header = prefixed("MQIsdp" if version == 3 else "MQTT") + bytes([version, flags]) + keep_alive.to_bytes(2)
    return frame(Type.CONNECT, header + encode_properties(version, properties) + payload)


def publish_packet(version: int, topic: str | bytes, payload: str | bytes = b"", qos: int = 0, retain: bool = False,
                   packet_id: int = 0, duplicate: bool = False, **properties: Any) -> bytes:
    body = prefixed(topic) + (packet_id.to_bytes(2) if qos else b"") + encode_properties(version, properties) + as_bytes(payload)
    return frame(Type.PUBLISH, body, duplicate << 3 | qos << 1 | retain)


def ack_packet(kind: Type, packet_id: int, code: int = 0) -> bytes:
    return frame(kind, packet_id.to_bytes(2) + (bytes([code]) if code else b""), 2 if kind == Type.PUBREL else 0)


def subscribe_packet(version: int, packet_id: int, filters: tuple[str, ...], options: int, **properties: Any) -> bytes:
    requests = b"".join(prefixed(topic_filter) + bytes([options]) for topic_filter in filters)
    return frame(Type.SUBSCRIBE, packet_id.to_bytes(2) + encode_properties(version, properties) + requests, 2)


def read_exactly(source: BinaryIO, size: int) -> bytes:
    data = source.read(size)
    if len(data) < size:
        raise EOFError
    return data


def read_variable(source: BinaryIO) -> int:
    first = read_exactly(source, 1)[0]
    return first if first < 128 else first & 127 | read_variable(source) << 7


def read_value(source: BinaryIO, encoding: int | str) -> Any:
    if isinstance(encoding, int):
        return int.from_bytes(read_exactly(source, encoding))
    if encoding == "variable":
        return read_variable(source)
    if encoding == "pair":
        return read_value(source, "text"), read_value(source, "text")
    data = read_exactly(source, read_value(source, 2))
    return data.decode() if encoding == "text" else data


def read_properties(source: BinaryIO) -> Properties:
    end = read_variable(source) + source.tell()
    properties: Properties = {}
    while source.tell() < end:
        name = PROPERTY_NAMES[read_variable(source)]
        value = read_value(source, PROPERTIES[name][1])
        assert name in REPEATED or name not in properties, f"{name} is repeated"
        properties[name] = [*properties.get(name, []), value] if name in REPEATED else value
    return properties


def read_packet(source: BinaryIO, version: int) -> Packet:
    try:
        first = read_exactly(source, 1)[0]
        data = read_exactly(source, read_variable(source))
    except (EOFError, ConnectionError):
        return Packet(Type.CLOSED)
    packet, body = Packet(Type(first >> 4)), io.BytesIO(data)
    if packet.type == Type.PUBLISH:
        packet.qos, packet.retain, packet.duplicate = first >> 1 & 3, bool(first & 1), bool(first & 8)
        packet.topic = read_value(body, "text")
    else:
        assert first & 15 == (2 if packet.type == Type.PUBREL else 0), f"invalid flags in {first:#x}"
    if packet.type == Type.CONNACK:
        packet.session_present = bool(read_value(body, 1))
    if packet.qos or Type.PUBACK <= packet.type <= Type.UNSUBACK:
        packet.packet_id = read_value(body, 2)
    if packet.type not in (Type.PUBLISH, Type.SUBACK, Type.UNSUBACK):
        packet.codes = list(body.read(1))
    if version == V5 and body.tell() < len(data):
        packet.properties = read_properties(body)
    if packet.type == Type.PUBLISH:
        packet.payload = body.read()
    else:
        packet.codes += body.read()
    return packet
