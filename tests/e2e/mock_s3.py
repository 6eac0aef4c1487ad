"""A small S3 server on 127.0.0.1 with one bucket in memory. It checks signatures and checksums, and tests can make it fail."""
import base64
import hashlib
import hmac
import re
import threading
import time
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, quote, unquote, urlsplit
from xml.etree import ElementTree
from xml.sax.saxutils import escape

BUCKET, REGION, ACCESS_KEY_ID, SECRET_ACCESS_KEY = "shop", "us-east-1", "bv", "test-secret"
PAGE_ENTRIES_MAX = 3  # so that lists have several pages
PART_SIZE_BYTES_MIN = 5 << 20


def authorization(method, path, query, headers):
    """The header of Signature Version 4. `headers` are the signed ones, with lowercase names."""
    names = sorted(headers)
    pairs = sorted((quote(name, safe=""), quote(value, safe="")) for name, value in query.items())
    request = [method, quote(path), "&".join(f"{name}={value}" for name, value in pairs),
               *(f"{name}:{headers[name]}" for name in names), "", ";".join(names), headers["x-amz-content-sha256"]]
    scope = f"{headers['x-amz-date'][:8]}/{REGION}/s3/aws4_request"
    text = "\n".join(["AWS4-HMAC-SHA256", headers["x-amz-date"], scope, hashlib.sha256("\n".join(request).encode()).hexdigest()])
    digest = f"AWS4{SECRET_ACCESS_KEY}".encode()
    for message in [*scope.split("/"), text]:
        digest = hmac.digest(digest, message.encode(), "sha256")
    return f"AWS4-HMAC-SHA256 Credential={ACCESS_KEY_ID}/{scope},SignedHeaders={';'.join(names)},Signature={digest.hex()}"


def element(name, *children, **fields):
    content = "".join(f"<{field}>{escape(str(value))}</{field}>" for field, value in fields.items())
    return f"<{name}>{content}{''.join(children)}</{name}>"


def rejection(status, code):
    return status, element("Error", Code=code, Message="rejected by the mock")


def etag(content):
    return f'"{hashlib.md5(content).hexdigest()}"'


class MockS3:
    def __init__(self):
        self.objects, self.uploads, self.lock = {}, {}, threading.Lock()
        self.intercept = lambda method, key: None  # may block, or return a response instead of the usual one
        self.alter_completion = lambda response: response  # after it took effect; None closes the connection
        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.server.storage = self
        self.endpoint = f"http://127.0.0.1:{self.server.server_port}"
        threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True).start()

    def close(self):
        self.server.shutdown()
        self.server.server_close()

    def keys(self):
        with self.lock:
            return sorted(self.objects)

    def respond(self, method, key, query, headers, body):
        if not key:
            return self.list_uploads() if "uploads" in query else self.list_objects(query)
        if "uploads" in query:
            upload = uuid.uuid4().hex + "+/="
            self.uploads[upload] = (key, {})
            return 200, element("InitiateMultipartUploadResult", UploadId=upload)
        if "uploadId" in query:
            return self.continue_upload(method, key, query, body)
        if method == "PUT":
            self.objects[key] = body
            return 200, ""
        if method == "DELETE":
            self.objects.pop(key, None)
            return 204, ""
        if key not in self.objects:
            return rejection(404, "NoSuchKey")
        if wanted := re.fullmatch(r"bytes=(\d+)-(\d+)", headers.get("range", "")):
            piece = self.objects[key][int(wanted[1]):int(wanted[2]) + 1]
            return (206, piece) if piece else rejection(416, "InvalidRange")
        return 200, self.objects[key]

    def continue_upload(self, method, key, query, body):
        if query["uploadId"] not in self.uploads:
            return rejection(404, "NoSuchUpload")
        parts = self.uploads[query["uploadId"]][1]
        if method == "PUT":
            parts[query["partNumber"]] = body
            return 200, ""
        del self.uploads[query["uploadId"]]
        if method == "DELETE":
            return 204, ""
        named = [(parts[part.findtext("{*}PartNumber")], part.findtext("{*}ETag")) for part in ElementTree.fromstring(body)]
        if any(etag(content) != tag for content, tag in named):
            return rejection(400, "InvalidPart")
        if any(len(content) < PART_SIZE_BYTES_MIN for content, _ in named[:-1]):
            return rejection(400, "EntityTooSmall")
        self.objects[key] = b"".join(content for content, _ in named)
        return self.alter_completion((200, element("CompleteMultipartUploadResult", Key=key)))

    def list_uploads(self):
        entries = [element("Upload", Key=key, UploadId=upload) for upload, (key, _) in self.uploads.items()]
        return 200, element("ListMultipartUploadsResult", *entries)

    def list_objects(self, query):
        prefix, entries = query.get("prefix", ""), {}
        now = time.strftime("%Y-%m-%dT%H:%M:%S.000Z", time.gmtime())
        for key, content in self.objects.items():
            folder, slash, _ = key.removeprefix(prefix).partition("/")
            if key.startswith(prefix) and slash and "delimiter" in query:
                entries[f"{prefix}{folder}/"] = element("CommonPrefixes", Prefix=f"{prefix}{folder}/")
            elif key.startswith(prefix):
                entries[key] = element("Contents", Key=key, Size=len(content), LastModified=now)
        remaining = sorted(name for name in entries if name > query.get("continuation-token", ""))
        page = remaining[:PAGE_ENTRIES_MAX]
        more = {"IsTruncated": "true", "NextContinuationToken": page[-1]} if page != remaining else {"IsTruncated": "false"}
        return 200, element("ListBucketResult", *(entries[name] for name in page), **more)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def check(self, path, query, body):
        names = re.search(r"SignedHeaders=([^,]+)", self.headers["authorization"])[1].split(";")
        if self.headers["authorization"] != authorization(self.command, path, query, {name: self.headers[name] for name in names}):
            return rejection(403, "SignatureDoesNotMatch")
        if self.headers["x-amz-content-sha256"] != hashlib.sha256(body).hexdigest():
            return rejection(400, "XAmzContentSHA256Mismatch")
        if self.command == "PUT" and self.headers["content-md5"] != base64.b64encode(hashlib.md5(body).digest()).decode():
            return rejection(400, "InvalidDigest")
        return None if path.split("/")[1] == BUCKET else rejection(404, "NoSuchBucket")

    def serve(self):
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        url, storage = urlsplit(self.path), self.server.storage
        path, query = unquote(url.path), dict(parse_qsl(url.query, keep_blank_values=True))
        key = path[1:].partition("/")[2]
        response = self.check(path, query, body) or storage.intercept(self.command, key)
        if not response:
            with storage.lock:
                response = storage.respond(self.command, key, query, self.headers, body)
        if not response:
            self.close_connection = True
            return
        status, content = response
        content = content.encode() if isinstance(content, str) else content
        self.send_response(status)
        self.send_header("ETag", etag(body))
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_PUT = do_POST = do_DELETE = serve

    def handle(self):
        try:
            super().handle()
        except ConnectionError:
            pass  # tests kill the client

    def log_message(self, *_):
        pass
