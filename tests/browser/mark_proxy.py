"""A proxy between the marking page and its server that loses, delays and repeats calls."""

import contextlib
import http.client
import json
import random
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

PREFIX = "/marking"

# What can happen to a call, with its weight.
FAULTS = {
    "none": 60,
    "delay": 12,
    "lose_request": 8,
    "lose_response": 8,
    "repeat": 5,
    "deliver_late": 6,
    "hang": 1,
}

# Longer than the page's timeout, which the test shortens.
HANG_SECONDS = 1.5


class Proxy(ThreadingHTTPServer):
    """Serves the marking page at `url`."""

    request_queue_size = 64

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}{PREFIX}/"
        self.lock = threading.Lock()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def connect(self, server, seed):
        """Forwards to `server` from now on. The n-th call meets the n-th fault that `seed` gives."""
        self.target = server
        self.random = random.Random(seed)
        # The calls that are still on their way, each as [number of calls that overtake it, body].
        self.late = []

    def close(self):
        self.shutdown()
        self.server_close()

    def forward(self, path, body=None):
        """Returns the status, type and text of the server's response.

        The request gets the token of the present server, as if a restart had not changed it."""
        try:
            response, text = self.target.request(body, path)
        except (OSError, http.client.HTTPException):
            return 502, "text/html", "<h1>Bad Gateway</h1>"
        return response.status, response.headers["Content-Type"], text

    def draw_fault(self):
        """Returns the next fault, and a number from 0 to 1 for its size."""
        with self.lock:
            [fault] = self.random.choices(list(FAULTS), FAULTS.values())
            return fault, self.random.random()

    def deliver_late_calls(self, overtaken_by=1):
        with self.lock:
            for call in self.late:
                call[0] -= overtaken_by
            due = [body for wait, body in self.late if wait <= 0]
            self.late = [call for call in self.late if call[0] > 0]
        for body in reversed(due):
            self.forward("/api", body)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.respond(*self.server.forward(self.path.removeprefix(PREFIX).partition("?")[0]))

    def do_POST(self):
        proxy = self.server
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        fault, size = proxy.draw_fault()

        if fault == "lose_request":
            return
        if fault == "deliver_late":
            with proxy.lock:
                proxy.late.append([1 + int(size * 20), body])
            return self.respond(504, "text/html", "<h1>Gateway Timeout</h1>")
        if fault == "hang":
            time.sleep(HANG_SECONDS)
        if fault == "delay":
            time.sleep(size * 0.3)
        if fault == "repeat":
            proxy.forward("/api", body)

        response = proxy.forward("/api", body)
        proxy.deliver_late_calls()
        if fault != "lose_response":
            self.respond(*response)

    def respond(self, status, media_type, text):
        data = text.encode()
        # The page may have given up, or may have been reloaded.
        with contextlib.suppress(ConnectionError):
            self.send_response(status)
            self.send_header("Content-Type", media_type)
            self.send_header("Content-Length", f"{len(data)}")
            # Loading the page's files again would take most of a test's time.
            if self.command == "GET" and status == 200:
                self.send_header("Cache-Control", "max-age=86400")
            self.end_headers()
            self.wfile.write(data)

    def log_message(self, *_):
        pass
