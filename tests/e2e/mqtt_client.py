"""A blocking MQTT 3.1.1 and 5 client for tests. It can send any bytes, and it acknowledges only when asked to.

    node = Node(folder, {"BV_MQTT_ENABLED": "true"}).start()
    with Client(node.mqtt_port) as client:
        assert client.connect("sensor-1", password=token).code == 0
        assert client.subscribe("hall/#") == [1]
        assert client.publish("hall/lamp", "on", content_type="text/plain").code == 0
        assert client.receive().text == "on"

Other keyword arguments are MQTT 5 properties, named as in mqtt_packets.PROPERTIES.
"""
import io
import socket
import ssl
from collections import deque
from typing import Any, BinaryIO

from mqtt_packets import (V5, Packet, Type, ack_packet, connect_packet, encode_properties, frame, prefixed, publish_packet, read_packet,
                          subscribe_packet)

TIMEOUT_S = 30
# Subscription options, to be added to the QoS.
NO_LOCAL, RETAIN_AS_PUBLISHED, RETAINED_IF_NEW, NO_RETAINED = 0x04, 0x08, 0x10, 0x20


class Closed(AssertionError):
    """The connection ended while the client waited for another packet. `packet` is DISCONNECT or CLOSED."""

    def __init__(self, packet: Packet) -> None:
        super().__init__(f"the connection ended: {packet}")
        self.packet = packet


class Client:
    def __init__(self, port: int, version: int = V5, tls: ssl.SSLContext | None = None, source: str = "127.0.0.1") -> None:
        """`source` is the loopback address that the client connects from."""
        self.version = version
        self.socket = socket.create_connection(("127.0.0.1", port), TIMEOUT_S, (source, 0))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_hostname="localhost")
        self.input: BinaryIO = self.socket.makefile("rb")
        self.unread: deque[Packet] = deque()  # arrived while the client waited for another type
        self.connack = Packet(Type.CLOSED)
        self.last_packet_id = 0

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Closes the socket without DISCONNECT."""
        self.input.close()
        self.socket.close()

    def send(self, data: bytes) -> None:
        self.socket.sendall(data)

    def next(self) -> Packet:
        return self.unread.popleft() if self.unread else read_packet(self.input, self.version)

    def expect(self, kind: Type) -> Packet:
        """The first packet of this type. Others stay unread."""
        for index, packet in enumerate(self.unread):
            if packet.type == kind:
                del self.unread[index]
                return packet
        while (packet := read_packet(self.input, self.version)).type != kind:
            if packet.type in (Type.CLOSED, Type.DISCONNECT):
                raise Closed(packet)
            self.unread.append(packet)
        return packet

    def wait_closed(self) -> Packet:
        """Reads until the server has closed the connection. Returns its DISCONNECT, or CLOSED if it sent none."""
        try:
            return self.expect(Type.CLOSED)
        except Closed as closed:
            assert read_packet(self.input, self.version).type == Type.CLOSED, "a packet follows DISCONNECT"
            return closed.packet

    def new_packet_id(self) -> int:
        self.last_packet_id = self.last_packet_id % 65535 + 1
        return self.last_packet_id

    def connect(self, client_id: str = "", **options: Any) -> Packet:
        """Returns the CONNACK. The options are those of connect_packet()."""
        self.send(connect_packet(self.version, client_id, **options))
        self.connack = self.expect(Type.CONNACK)
        return self.connack

    def disconnect(self, code: int = 0, **properties: Any) -> None:
        self.send(frame(Type.DISCONNECT, bytes([code]) + encode_properties(V5, properties) if code or properties else b""))
        self.wait_closed()
        self.close()

    def ping(self) -> None:
        self.send(frame(Type.PINGREQ))
        self.expect(Type.PINGRESP)

    def send_subscribe(self, *filters: str, options: int = 1, **properties: Any) -> None:
        self.send(subscribe_packet(self.version, self.new_packet_id(), filters, options, **properties))

    def subscribe(self, *filters: str, options: int = 1, **properties: Any) -> list[int]:
        """`options` is the QoS plus subscription options. Returns the reason codes."""
        self.send_subscribe(*filters, options=options, **properties)
        return self.expect(Type.SUBACK).codes

    def unsubscribe(self, *filters: str) -> list[int]:
        header = self.new_packet_id().to_bytes(2) + encode_properties(self.version, {})
        self.send(frame(Type.UNSUBSCRIBE, header + b"".join(map(prefixed, filters)), 2))
        return self.expect(Type.UNSUBACK).codes

    def send_ack(self, kind: Type, packet_id: int, code: int = 0) -> None:
        self.send(ack_packet(kind, packet_id, code))

    def send_publish(self, topic: str, payload: str | bytes = b"", qos: int = 0, packet_id: int = 0, **options: Any) -> int:
        """Does not wait. Returns the packet identifier. The options are those of publish_packet()."""
        packet_id = packet_id or self.new_packet_id()
        self.send(publish_packet(self.version, topic, payload, qos, packet_id=packet_id, **options))
        return packet_id

    def publish(self, topic: str, payload: str | bytes = b"", qos: int = 1, **options: Any) -> Packet:
        """Completes the exchange of QoS 1 or 2. Returns the PUBACK or PUBREC."""
        assert qos > 0, "QoS 0 has no acknowledgement: use send_publish()"
        packet_id = self.send_publish(topic, payload, qos, **options)
        ack = self.expect(Type.PUBACK if qos == 1 else Type.PUBREC)
        assert ack.packet_id == packet_id, ack
        if qos == 2 and ack.code < 0x80:
            self.send_ack(Type.PUBREL, packet_id)
            self.expect(Type.PUBCOMP)
        return ack

    def acknowledge(self, message: Packet) -> None:
        if message.qos == 1:
            self.send_ack(Type.PUBACK, message.packet_id)
        elif message.qos == 2:
            self.send_ack(Type.PUBREC, message.packet_id)
            self.send_ack(Type.PUBCOMP, self.expect(Type.PUBREL).packet_id)

    def receive(self, acknowledge: bool = True) -> Packet:
        """The next message."""
        message = self.expect(Type.PUBLISH)
        if acknowledge:
            self.acknowledge(message)
        return message


class BinaryMessages(io.RawIOBase):
    """The payloads of a server's WebSocket frames, as one stream."""

    def __init__(self, frames: BinaryIO) -> None:
        self.frames, self.remaining = frames, 0
        self.close_code = 0

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        while self.remaining == 0:
            if self.close_code or len(head := self.frames.read(2)) < 2:
                return 0
            size = head[1] if head[1] < 126 else int.from_bytes(self.frames.read(2 if head[1] == 126 else 8))
            if head[0] == 0x88:
                self.close_code = int.from_bytes(self.frames.read(size)[:2])
            elif head[0] == 0x89:  # a ping
                self.frames.read(size)
            else:
                assert head[0] & 15 in (0, 2), "MQTT needs binary messages"
                self.remaining = size
        data = self.frames.read(min(self.remaining, len(buffer)))
        buffer[:len(data)] = data
        self.remaining -= len(data)
        return len(data)

    def close(self) -> None:
        self.frames.close()
        super().close()


class WebSocketClient(Client):
    """Takes the node's HTTP port. Unless `status` is 101, the upgrade was rejected."""

    def __init__(self, port: int, version: int = V5, tls: ssl.SSLContext | None = None, headers: dict[str, str] | None = None) -> None:
        super().__init__(port, version, tls)
        fields = {"Host": "localhost", "Upgrade": "websocket", "Connection": "Upgrade", "Sec-WebSocket-Version": "13",
                  "Sec-WebSocket-Key": "AAAAAAAAAAAAAAAAAAAAAA==", "Sec-WebSocket-Protocol": "mqtt", **(headers or {})}
        self.socket.sendall(("GET /mqtt HTTP/1.1\r\n" + "".join(f"{name}: {value}\r\n" for name, value in fields.items()) + "\r\n").encode())
        self.status = int(self.input.readline().split()[1])
        self.headers: dict[str, str] = {}
        while line := self.input.readline().decode().strip():
            name, _, value = line.partition(": ")
            self.headers[name.lower()] = value
        self.messages = BinaryMessages(self.input)
        self.input = io.BufferedReader(self.messages)

    def send(self, data: bytes, opcode: int = 2) -> None:
        size = len(data)
        length = bytes([0x80 | size]) if size < 126 else b"\xfe" + size.to_bytes(2) if size < 65536 else b"\xff" + size.to_bytes(8)
        self.socket.sendall(bytes([0x80 | opcode]) + length + bytes(4) + data)
