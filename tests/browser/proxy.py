"""Runs nginx with the configuration that the manual gives for the marking page."""

import contextlib
import http.client
import json
import re
import shutil
import socket
import ssl
import subprocess
import time
from pathlib import Path

MANUAL = Path(__file__).parents[2] / "docs/marking.md"
HOST = "marks.example.edu"
PATH = "/rust/"

# This stands for Debian's `nginx.conf`, which includes the files of `conf.d/`.
MAIN_CONFIGURATION = """
daemon off;
master_process off;
pid {folder}/nginx.pid;
error_log {folder}/error.log info;
events {{ worker_connections 768; }}
http {{
    access_log {folder}/access.log;
    client_body_temp_path {folder}/body;
    proxy_temp_path {folder}/proxy;
    fastcgi_temp_path {folder}/fastcgi;
    scgi_temp_path {folder}/scgi;
    uwsgi_temp_path {folder}/uwsgi;
    include {folder}/moulinette.conf;
}}
"""


def find_free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


def read_configuration(folder, port, server_port):
    """Returns the manual's configuration. Only its two ports and the folder of its certificate change."""
    [text] = re.findall(r"^```nginx\n(.*?)^```", MANUAL.read_text(), re.DOTALL | re.MULTILINE)
    for old, new in [
        ("listen 443 ", f"listen 127.0.0.1:{port} "),
        ("127.0.0.1:8100", f"127.0.0.1:{server_port}"),
        (f"/etc/ssl/{HOST}", str(folder)),
    ]:
        assert old in text, old
        text = text.replace(old, new)
    return text


class Proxy:
    """A running nginx, which keeps its files in `folder`."""

    def __init__(self, folder):
        self.folder = folder
        self.port = find_free_port()
        self.server_port = find_free_port()
        self.host = f"{HOST}:{self.port}"
        self.url = f"https://{self.host}{PATH}"

        folder.mkdir()
        key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "privkey.pem"]
        names = ["-subj", f"/CN={HOST}", "-addext", f"subjectAltName=DNS:{HOST}"]
        command = ["openssl", "req", "-x509", *key, *names, "-out", "fullchain.pem"]
        subprocess.run(command, cwd=folder, check=True, capture_output=True)
        self.tls = ssl.create_default_context(cafile=folder / "fullchain.pem")

        (folder / "moulinette.conf").write_text(read_configuration(folder, self.port, self.server_port))
        (folder / "nginx.conf").write_text(MAIN_CONFIGURATION.format(folder=folder))
        nginx = shutil.which("nginx") or "/usr/sbin/nginx"
        self.process = subprocess.Popen([nginx, "-e", folder / "error.log", "-c", folder / "nginx.conf"])

        while self.process.poll() is None:
            with contextlib.suppress(ConnectionRefusedError), self.connect():
                return
            time.sleep(0.05)
        raise AssertionError(self.read_logs())

    def stop(self):
        self.process.terminate()
        self.process.wait()

    def read_logs(self):
        return "".join(path.read_text() for path in self.folder.glob("*.log"))

    def connect(self, source="127.0.0.1"):
        """Returns a TLS connection from the loopback address `source`."""
        plain = socket.create_connection(("127.0.0.1", self.port), 30, (source, 0))
        return self.tls.wrap_socket(plain, server_hostname=HOST)

    def request(self, token, body=None, path="api", **changes):
        """Sends what the page would, with other headers. Returns the status and the text."""
        headers = {"Host": self.host, "Origin": f"https://{self.host}", "Authorization": f"Bearer {token}", **changes}
        headers = {name: value for name, value in headers.items() if value is not None}

        with contextlib.closing(http.client.HTTPConnection(self.host)) as connection:
            connection.sock = self.connect()
            connection.request("POST" if body else "GET", PATH + path, body and json.dumps(body), headers)
            response = connection.getresponse()
            return response.status, response.read().decode()
