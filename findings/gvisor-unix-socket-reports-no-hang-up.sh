#!/usr/bin/env bash
# gVisor 20221219 (Debian 12): when the peer of a Unix stream socket closes it, epoll reports
# neither EPOLLRDHUP nor EPOLLHUP, although it reports EPOLLHUP for a pipe. Linux reports both.
# Runtimes such as tokio use these flags to learn that an end of file follows the last bytes.
# Seen: "host: IN HUP RDHUP", "gVisor: IN". Needs root.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 777 "$folder"
cd "$folder"
apt-get download -qq runsc=0.0~20221219.0-2+b3
dpkg -x runsc_*.deb package
probe='
import select, socket
ours, peer = socket.socketpair()
peer.close()
poll = select.epoll()
poll.register(ours, select.EPOLLIN | select.EPOLLRDHUP)
[(_, events)] = poll.poll(0)
print(*(name for name in ("IN", "HUP", "RDHUP") if events & getattr(select, "EPOLL" + name)))'
host=$(/usr/bin/python3 -c "$probe")
guest=$(package/usr/bin/runsc --root state --network none --ignore-cgroups do /usr/bin/python3 -c "$probe" </dev/null)
printf 'host: %s\ngVisor: %s\n' "$host" "$guest"
[[ $host == 'IN HUP RDHUP' && $guest == IN ]]
