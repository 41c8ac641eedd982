"""A subscriber that verifies the signature of each event and prints its body: billing.py ADDRESS"""
import hmac
import os
import sys
from base64 import b64decode, b64encode
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

SECRET = b64decode(Path("billing.secret").read_text().removeprefix("whsec_"))


class Billing(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["content-length"]))
        signed = f"{self.headers['webhook-id']}.{self.headers['webhook-timestamp']}.".encode() + body
        expected = "v1," + b64encode(hmac.digest(SECRET, signed, "sha256")).decode()
        valid = any(hmac.compare_digest(expected, each) for each in self.headers.get("webhook-signature", "").split())
        if valid:
            os.write(1, body + b"\n")
        self.send_response(204 if valid else 401)
        self.end_headers()

    def log_request(self, *_):
        pass


ThreadingHTTPServer((sys.argv[1], 9100), Billing).serve_forever()
