"""A node that pays at a gateway which can require WS-Addressing, a wsu:Timestamp and a client certificate."""
# covers: actors/shared/soap/provider.cpp protocols/http_client/authorities.cpp
import shutil
import socket
import ssl
import subprocess
import threading
import unittest
import uuid
from datetime import datetime, timedelta, timezone
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

from soap_shop import WITHIN_S, SoapShopTest, eventually

SOAP = "http://www.w3.org/2003/05/soap-envelope"
PAY = "urn:bitvelocity:payment-gateway:1"
WSA = "http://www.w3.org/2005/08/addressing"
WSU = "http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-wssecurity-utility-1.0.xsd"


class Gateway(BaseHTTPRequestHandler):
    """Approves everything, and records each request. Its responses have a mandatory Action, as those of WCF do."""
    protocol_version = "HTTP/1.1"

    def handle(self) -> None:
        try:
            self.connection.do_handshake()
            super().handle()
        except OSError:
            # Closing with unread data would reset the connection before the client has read the TLS alert.
            while socket.socket.recv(self.connection, 65536):
                pass

    def do_POST(self) -> None:
        header, body = ElementTree.fromstring(self.rfile.read(int(self.headers["content-length"])))
        operation = body[0].tag.partition("}")[2]
        self.server.requests.append((operation, header, self.connection.getpeercert()))
        message_id = header.findtext(f"{{{WSA}}}MessageID")
        relation = f"<a:RelatesTo>{message_id}</a:RelatesTo>" if message_id else ""
        fields = "<AuthorizationCode>A1</AuthorizationCode>" if operation == "Authorize" else ""
        content = (f'<s:Envelope xmlns:s="{SOAP}" xmlns:a="{WSA}"><s:Header><a:Action s:mustUnderstand="1">{PAY}#Response</a:Action>{relation}'
                   f'</s:Header><s:Body><{operation}Response xmlns="{PAY}">{fields}</{operation}Response></s:Body></s:Envelope>').encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/soap+xml")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, *_: Any) -> None:
        pass


class strict_gateway_test(SoapShopTest):
    def certificate(self, name: str) -> tuple[Path, Path]:
        certificate, key = self.folder / f"{name}.pem", self.folder / f"{name}.key"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={name}",
                        "-addext", "subjectAltName=IP:127.0.0.1", "-out", certificate, "-keyout", key], check=True, capture_output=True)
        return certificate, key

    def start_both(self, trusted_client: Path | None = None, **settings: Any) -> None:
        authority, key = self.certificate("gateway")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(authority, key)
        if trusted_client:
            context.verify_mode = ssl.CERT_REQUIRED
            context.load_verify_locations(trusted_client)
        server = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), Gateway))
        server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        server.requests = self.requests = []
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(server.shutdown)
        self.url = f"https://127.0.0.1:{server.server_port}/payments?a=1&b=2"
        self.start({"BV_SOAP_ENABLED": "true", "BV_SOAP_URL": self.url, "BV_SOAP_AUTHORITY": authority, "BV_SOAP_VERSION": "1.2",
                    "BV_SOAP_USERNAME": "shop", "BV_SOAP_PASSWORD": "env:SOAP_PASSWORD", **settings})

    def pay(self) -> None:
        self.order("o-1")
        self.wait_for("/api/orders/o-1", "status", "paid")
        self.assertLessEqual({"Authorize", "Capture"}, {operation for operation, _, _ in self.requests})

    def test_a_mandatory_action_in_a_response_needs_no_option(self) -> None:
        self.start_both()
        self.pay()
        for _, header, _ in self.requests:
            self.assertEqual([[child.tag.partition("}")[2] for child in block] for block in header], [["UsernameToken"]])

    def test_requests_have_addressing_headers_and_a_timestamp(self) -> None:
        self.start_both(BV_SOAP_ADDRESSING="true", BV_SOAP_TIMESTAMP="true")
        self.pay()
        ids = [uuid.UUID(header.findtext(f"{{{WSA}}}MessageID")) for _, header, _ in self.requests]
        self.assertEqual(len(set(ids)), len(ids))
        for operation, header, _ in self.requests:
            self.assertEqual([header.findtext(path, namespaces={"a": WSA}) for path in ("a:Action", "a:To", "a:ReplyTo/a:Address")],
                             [f"{PAY}#{operation}", self.url, f"{WSA}/anonymous"])
            stamp = header.find("{*}Security")[0]
            self.assertEqual([node.tag for node in stamp.iter()], [f"{{{WSU}}}{name}" for name in ("Timestamp", "Created", "Expires")])
            created, expires = (datetime.fromisoformat(node.text) for node in stamp)
            self.assertLess(abs(datetime.now(timezone.utc) - created), timedelta(seconds=WITHIN_S))
            self.assertEqual(expires - created, timedelta(minutes=5))

    def test_a_rejected_client_certificate_is_reported_and_replaced_without_a_restart(self) -> None:
        trusted, used = self.certificate("shop"), self.certificate("stranger")
        self.start_both(trusted[0], BV_SOAP_CERTIFICATE=used[0], BV_SOAP_KEY=used[1])
        for number in range(5):
            self.order(f"early-{number}")
        eventually("the cause is logged", lambda: "rejected the client certificate" in self.node.log, WITHIN_S)
        self.assertEqual(self.requests, [])
        for source, target in zip(trusted, used):
            shutil.copy(source, target)
        eventually("a request arrives", lambda: self.requests, WITHIN_S)
        self.pay()
        self.assertEqual({certificate["subject"] for _, _, certificate in self.requests}, {((("commonName", "shop"),),)})


if __name__ == "__main__":
    unittest.main()
