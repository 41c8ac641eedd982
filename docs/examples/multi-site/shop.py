"""A shop that keeps orders in its own site's PostgreSQL: shop.py SITE ADDRESS

PUT /orders/ID stores the body, and GET /orders/ID returns it. The header X-Site names the site that responded.
"""
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Lock

import psycopg2

SITE, ADDRESS = sys.argv[1:]
DATABASE = dict(host=ADDRESS, user="shop", password=Path("shop.password").read_text().strip(), connect_timeout=5)
lock = Lock()
connection = None


def query(statement, values):
    """Commits a statement and returns its first row."""
    global connection
    with lock:
        if connection is None or connection.closed:
            connection = psycopg2.connect(**DATABASE)
            connection.autocommit = True
        with connection.cursor() as cursor:
            cursor.execute(statement, values)
            return cursor.fetchone()


class Shop(BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/healthz":  # A standby is healthy too: its site must be ready to take over.
            self.execute("SELECT 'ok'")
        else:
            self.execute("SELECT body FROM orders WHERE id = %s", self.path.removeprefix("/orders/"))

    def do_PUT(self):
        body = self.rfile.read(int(self.headers.get("content-length", 0))).decode()
        self.execute(
            "INSERT INTO orders VALUES (%s, %s) ON CONFLICT (id) DO UPDATE SET body = excluded.body RETURNING %s",
            self.path.removeprefix("/orders/"), body, f"stored at {SITE}\n")

    def log_request(self, *_):
        pass

    def execute(self, statement, *values):
        try:
            row = query(statement, values)
            status, text = (200, row[0]) if row else (404, "no such order\n")
        except psycopg2.Error as error:
            status, text = 500, str(error)
        self.send_response(status)
        self.send_header("X-Site", SITE)
        self.send_header("Content-Length", str(len(text.encode())))
        self.end_headers()
        self.wfile.write(text.encode())


ThreadingHTTPServer((ADDRESS, 9000), Shop).serve_forever()
