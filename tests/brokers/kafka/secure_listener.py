"""TLS and SASL in front of a mock cluster of one broker, which has neither. SCRAM is that of RFC 5802, and
OAUTHBEARER that of RFC 7628."""
import base64
import contextlib
import hashlib
import hmac
import socket
import socketserver
import ssl
import struct
import subprocess
import threading
from collections.abc import Callable, Generator
from io import BufferedIOBase
from pathlib import Path

METADATA, FIND_COORDINATOR, SASL_HANDSHAKE, API_VERSIONS, SASL_AUTHENTICATE = 3, 10, 17, 18, 36
SASL_AUTHENTICATION_FAILED = 58

TokenCheck = Callable[[str, dict[str, str]], bool]  # of a token and the SASL extensions


def make_certificate(path: Path) -> Path:
    """Self-signed, for 127.0.0.1. Its key is in the same file."""
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-subj", f"/CN={path.stem}",
                    "-addext", "subjectAltName=IP:127.0.0.1,DNS:127.0.0.1", "-keyout", path, "-out", path], check=True, capture_output=True)
    return path


def read_frame(stream: BufferedIOBase) -> bytes:
    size = stream.read(4)
    if len(size) < 4:
        raise ConnectionError("closed")
    return stream.read(int.from_bytes(size, "big"))


def sized(data: bytes) -> bytes:
    return struct.pack(">i", len(data)) + data


def authenticate(mechanism: bytes, username: bytes, password: bytes, accepts_token: TokenCheck | None) -> Generator[bytes, bytes, bytes | None]:
    """Receives the client's messages and yields the server's. Returns the last one, or None for wrong credentials."""
    first = yield b""
    if mechanism == b"PLAIN":
        return b"" if first.split(b"\0")[1:] == [username, password] else None
    if mechanism == b"OAUTHBEARER":
        fields = dict(field.split("=", 1) for field in first.decode().split("\x01")[1:-2])
        return b"" if accepts_token and accepts_token(fields.pop("auth").removeprefix("Bearer "), fields) else None
    digest, bare = mechanism.removeprefix(b"SCRAM-").replace(b"-", b"").decode(), first.removeprefix(b"n,,")
    challenge = b"r=" + bare.partition(b",r=")[2] + b"server,s=" + base64.b64encode(b"salt") + b",i=4096"
    final, _, proof = (yield challenge).partition(b",p=")
    salted, transcript = hashlib.pbkdf2_hmac(digest, password, b"salt", 4096), b",".join((bare, challenge, final))
    client_key = hmac.digest(salted, b"Client Key", digest)
    signature = hmac.digest(hashlib.new(digest, client_key).digest(), transcript, digest)
    if not bare.startswith(b"n=" + username + b",") or base64.b64decode(proof) != bytes(a ^ b for a, b in zip(client_key, signature)):
        return None
    return b"v=" + base64.b64encode(hmac.digest(hmac.digest(salted, b"Server Key", digest), transcript, digest))


class SecureListener(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self, broker: str, certificate: Path, username: str, password: str, client_authority: Path | None = None,
                 accepts_token: TokenCheck | None = None) -> None:
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.broker_port, self.port = int(broker.rpartition(":")[2]), self.server_address[1]
        self.username, self.password, self.accepts_token = username, password, accepts_token
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(certificate)
        if client_authority:
            self.tls.load_verify_locations(client_authority)
            self.tls.verify_mode = ssl.CERT_REQUIRED
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()

    def finish_request(self, request: socket.socket, client_address: object) -> None:  # type: ignore[override]
        with contextlib.suppress(OSError), self.tls.wrap_socket(request, server_side=True) as client, \
                socket.create_connection(("127.0.0.1", self.broker_port)) as broker:
            self.relay(client, broker)

    def relay(self, client: socket.socket, broker: socket.socket) -> None:
        requests, responses, is_authenticated = client.makefile("rb"), broker.makefile("rb"), False
        while True:
            frame = read_frame(requests)
            api, _, _, client_id_size = struct.unpack_from(">hhih", frame)
            correlation, body = frame[4:8], frame[10 + client_id_size:]
            if api == SASL_HANDSHAKE:
                exchange = authenticate(body[2:], self.username.encode(), self.password.encode(), self.accepts_token)
                next(exchange)
                response = correlation + struct.pack(">hi", 0, 1) + body
            elif api == SASL_AUTHENTICATE:
                try:
                    message = exchange.send(body[4:])
                except StopIteration as end:
                    message, is_authenticated = end.value, end.value is not None
                response = correlation + struct.pack(">hh", SASL_AUTHENTICATION_FAILED if message is None else 0, -1) + sized(message or b"")
            elif api == API_VERSIONS or is_authenticated:
                broker.sendall(sized(frame))
                response = self.rewrite(api, read_frame(responses))
            else:
                return
            client.sendall(sized(response))

    def rewrite(self, api: int, response: bytes) -> bytes:
        if api in (METADATA, FIND_COORDINATOR):
            return response.replace(b"127.0.0.1" + struct.pack(">i", self.broker_port), b"127.0.0.1" + struct.pack(">i", self.port))
        if api == API_VERSIONS and response[4:6] == b"\0\0":
            count = int.from_bytes(response[6:10], "big")
            return response[:6] + struct.pack(">i6h", count + 2, SASL_HANDSHAKE, 0, 1, SASL_AUTHENTICATE, 0, 0) + response[10:]
        return response
