"""The HTTP service that the sagas of remote_sagas_test.py call."""
import json
from http.server import BaseHTTPRequestHandler

FILES = {"/latin": ("application/json; charset=ISO-8859-1", '"Köln"'.encode("latin-1")),
         "/marked": ("application/json", '"Köln"'.encode("utf-8-sig")),
         "/binary": ("image/png", b"\x89\x00\xff")}


class Locks(BaseHTTPRequestHandler):
    """A service that remembers the callback URL of a POST, and has only FILES to GET."""
    urls: list[str] = []

    def do_POST(self) -> None:
        self.urls.append(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["url"])
        self.respond(201)

    def do_GET(self) -> None:
        if self.path in FILES:
            self.respond(200, *FILES[self.path])
        else:
            self.respond(404)

    def respond(self, status: int, content_type: str = "application/json", content: bytes = b"") -> None:
        body = content or json.dumps({"path": self.path}).encode()
        head = f"HTTP/1.1 {status} So\r\nConnection: close\r\nContent-Type: {content_type}\r\nContent-Length: {len(body)}\r\n\r\n"
        self.wfile.write(head.encode() + body)
