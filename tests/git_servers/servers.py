"""A hosting service on the loopback interface: OpenSSH, and lighttpd with `git http-backend`.

Both serve the same repositories. Those in `public/` need no password for reading over HTTP.
"""

import getpass
import os
import select
import shutil
import socket
import socketserver
import subprocess
import threading
import time
from pathlib import Path

# Only the settings of ssh and of git's proxy know this name.
HOST = "git.example"
USER = "teacher"
PASSWORD = "Example/Secret@1"
TOKEN = "Example-Token"


def run(*command, **options):
    """Runs a command that must succeed, and returns its output."""
    result = subprocess.run(command, capture_output=True, text=True, **options)
    assert result.returncode == 0, (command, result.stdout, result.stderr)
    return result.stdout


def find_free_ports(count):
    listeners = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [listener.getsockname()[1] for listener in listeners]
    for listener in listeners:
        listener.close()
    return ports


class Tunnel(socketserver.StreamRequestHandler):
    """A proxy that connects each request to one local port, so that HTTPS needs no port 443."""

    def handle(self):
        while self.rfile.readline().strip():
            pass
        self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")

        with socket.create_connection(("127.0.0.1", self.server.target_port)) as target:
            peers = {self.connection: target, target: self.connection}
            while True:
                source = select.select(peers, [], [])[0][0]
                data = source.recv(65536)
                if not data:
                    return
                peers[source].sendall(data)


class Servers:
    """The servers of one test, with all their files in `folder`."""

    def __init__(self, folder: Path):
        self.folder = folder
        self.repositories = folder / "repositories"
        self.repositories.mkdir()
        self.ssh_port, self.http_port, self.https_port = find_free_ports(3)
        self.processes = []

        self.tunnel = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Tunnel)
        self.tunnel.target_port = self.https_port
        threading.Thread(target=self.tunnel.serve_forever, daemon=True).start()

    def start(self):
        self.start_ssh()
        self.start_http()

    def stop(self):
        for process in self.processes:
            process.terminate()
            process.wait()
        self.tunnel.shutdown()
        self.tunnel.server_close()

    def describe_client(self):
        """Returns the settings with which git reaches these servers, and no others."""
        return f"""
            [core]
            sshCommand = ssh -F {self.folder}/ssh_config
            [http]
            sslCAInfo = {self.folder}/certificate.pem
            [http "http://{HOST}"]
            proxy = http://127.0.0.1:{self.http_port}
            [http "https://{HOST}"]
            proxy = http://127.0.0.1:{self.tunnel.server_address[1]}
        """

    def read_command_lines(self):
        """Returns the command lines that the test's processes had during the requests over HTTP."""
        return (self.folder / "command_lines").read_text(errors="replace")

    def launch(self, port, *command):
        log = self.folder / f"{port}.log"
        with log.open("w") as output:
            process = subprocess.Popen(command, stdout=output, stderr=output)
        self.processes.append(process)

        deadline = time.monotonic() + 60
        while True:
            assert process.poll() is None and time.monotonic() < deadline, log.read_text()
            try:
                return socket.create_connection(("127.0.0.1", port)).close()
            except ConnectionRefusedError:
                time.sleep(0.02)

    def start_ssh(self):
        folder = self.folder
        for key in ["host_key", "key"]:
            run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder / key)
        (folder / "known_hosts").write_text(f"{HOST} {(folder / 'host_key.pub').read_text()}")

        (folder / "ssh_config").write_text(f"""
            HostName 127.0.0.1
            HostKeyAlias {HOST}
            Port {self.ssh_port}
            User {getpass.getuser()}
            IdentityFile {folder}/key
            IdentityAgent none
            UserKnownHostsFile {folder}/known_hosts
        """)
        # Without PAM, sshd refuses a root whose password is locked.
        (folder / "sshd_config").write_text(f"""
            ListenAddress 127.0.0.1:{self.ssh_port}
            HostKey {folder}/host_key
            AuthorizedKeysFile {folder}/key.pub
            AuthenticationMethods publickey
            PidFile none
            StrictModes no
            UsePAM {"yes" if os.geteuid() == 0 else "no"}
            AcceptEnv GIT_PROTOCOL
            ForceCommand cd {self.repositories} && {shutil.which("git")} shell -c "$SSH_ORIGINAL_COMMAND"
        """)
        self.launch(self.ssh_port, shutil.which("sshd"), "-D", "-e", "-f", folder / "sshd_config")

    def start_http(self):
        folder = self.folder
        run(
            *"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1".split(),
            *["-subj", f"/CN={HOST}", "-addext", f"subjectAltName=DNS:{HOST}"],
            *["-keyout", folder / "tls_key.pem", "-out", folder / "certificate.pem"],
        )
        (folder / "passwords").write_text(f"{USER}:{PASSWORD}\nstudent:{TOKEN}\n")

        # Git and its helpers wait for this script, so it sees their command lines.
        backend = folder / "backend"
        backend.write_text(
            f"""#!/bin/sh
            find /proc/[0-9]*/cwd -maxdepth 0 -lname '{folder}*' -printf '%h/cmdline\\n' 2>/dev/null |
                xargs -r cat >>{folder}/command_lines 2>/dev/null
            exec {shutil.which("git")} http-backend
            """
        )
        backend.chmod(0o755)

        (folder / "lighttpd.conf").write_text(f"""
            server.modules = ("mod_auth", "mod_authn_file", "mod_setenv", "mod_alias", "mod_cgi",
                "mod_openssl")
            server.bind = "127.0.0.1"
            server.port = {self.http_port}
            server.document-root = "{self.repositories}"
            $SERVER["socket"] == "127.0.0.1:{self.https_port}" {{
                ssl.engine = "enable"
                ssl.pemfile = "{folder}/certificate.pem"
                ssl.privkey = "{folder}/tls_key.pem"
            }}

            alias.url = ("/" => "{backend}/")
            cgi.assign = ("" => "")
            setenv.set-environment = ("GIT_PROJECT_ROOT" => "{self.repositories}",
                "GIT_HTTP_EXPORT_ALL" => "1", "PATH" => "/usr/bin:/bin")

            auth.backend = "plain"
            auth.backend.plain.userfile = "{folder}/passwords"
            var.login = ("/" => ("method" => "basic", "realm" => "git", "require" => "valid-user"))
            $HTTP["url"] !~ "^/public/" {{ auth.require = login }}
            $HTTP["url"] =~ "git-receive-pack" {{ auth.require = login }}
            $HTTP["querystring"] =~ "git-receive-pack" {{ auth.require = login }}
        """)
        self.launch(self.http_port, "lighttpd", "-D", "-f", folder / "lighttpd.conf")
