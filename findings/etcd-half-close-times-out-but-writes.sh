#!/usr/bin/env bash
# etcd 3.4.16 (conda-forge), JSON gateway: if a client sends a complete put and then closes its
# sending side, as `nc -N` does, etcd answers 408, yet may still apply the write.
# Seen: "answered 408 and stored the key". This is a race, so the script tries several delays.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create -y -q -p "$folder/env" -c conda-forge etcd=3.4.16 >/dev/null
python3 - <<'PYTHON'
import base64, json, socket, subprocess, sys, time

with socket.create_server(("127.0.0.1", 0)) as a, socket.create_server(("127.0.0.1", 0)) as b:
    port, peer = a.getsockname()[1], b.getsockname()[1]
url = f"http://127.0.0.1:{port}"
etcd = subprocess.Popen(
    ["env/bin/etcd", "--listen-client-urls", url, "--advertise-client-urls", url,
     "--listen-peer-urls", f"http://127.0.0.1:{peer}"], stderr=subprocess.DEVNULL)


def post(call, key, close_after=None):
    body = json.dumps({"key": base64.b64encode(key.encode()).decode()})
    with socket.create_connection(("127.0.0.1", port), timeout=60) as stream:
        stream.sendall(f"POST /v3/kv/{call} HTTP/1.0\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        if close_after is not None:
            time.sleep(close_after)
            stream.shutdown(socket.SHUT_WR)
        return stream.makefile().read()


try:
    for _ in range(300):
        try:
            assert post("put", "control").startswith("HTTP/1.0 200")
            break
        except ConnectionRefusedError:
            time.sleep(0.1)
    for n in range(1000):
        cancelled = post("put", str(n), n % 20 / 10000).startswith("HTTP/1.0 408")
        if cancelled and '"kvs"' in post("range", str(n)):
            print("answered 408 and stored the key")
            break
    else:
        sys.exit("changed: no put was both answered with 408 and applied")
finally:
    etcd.terminate()
    etcd.wait()
PYTHON
