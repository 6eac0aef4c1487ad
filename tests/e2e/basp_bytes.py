"""BASP of CAF 0.17 as bytes, for input that a CAF program would not send. See protocols/basp/message_filter.hpp."""
import struct

SERVER_HANDSHAKE, CLIENT_HANDSHAKE, DIRECT, ROUTED, MONITOR, DOWN, HEARTBEAT = range(7)
HEADER = struct.Struct(">BxxBIQQQ")  # operation, flags, payload size, message id, source, destination
ATOM_ALPHABET = " 0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz"


def atom(name: str) -> bytes:
    value = 0xF
    for letter in name:
        value = value << 6 | ATOM_ALPHABET.index(letter)
    return struct.pack(">Q", value)


def text(value: bytes) -> bytes:
    size, prefix = len(value), b""
    while size > 0x7F:
        size, prefix = size >> 7, prefix + bytes([size & 0x7F | 0x80])
    return prefix + bytes([size]) + value


def node_id(number: int) -> bytes:
    return atom("default") + struct.pack(">I", number) + bytes([number % 256 or 1]) * 20


def frame(operation: int, payload: bytes = b"", message_id: int = 0, source: int = 0, destination: int = 0) -> bytes:
    return HEADER.pack(operation, 0, len(payload), message_id, source, destination) + payload


def request(destination: int, name: str, *strings: str, message_id: int = 1, source: int = 9) -> bytes:
    """An atom followed by strings."""
    content = text(b"@<>+@atom" + b"+@str" * len(strings)) + atom(name) + b"".join(text(one.encode()) for one in strings)
    return frame(DIRECT, bytes(3) + content, message_id, source, destination)


def error_code(payload: bytes) -> str:
    """The code in a response of the gateway, or "" if the response is not an error."""
    if not payload.startswith(bytes(3) + text(b"@<>+@error")):
        return ""
    values = payload.partition(text(b"@<>" + b"+@str" * 4 + b"+@i32"))[2]
    after_kind = values[1 + values[0]:]
    return after_kind[1:1 + after_kind[0]].decode()
