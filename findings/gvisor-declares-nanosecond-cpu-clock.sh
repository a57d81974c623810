#!/usr/bin/env bash
# gVisor 20221219 (Debian 12): clock_getres declares a resolution of 1 ns for the CPU clocks, but
# they advance in steps of 10 ms. A benchmark that asks before it measures is misled.
# Seen: "declared 1 ns, shortest step 10000000 ns". Needs root.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 777 "$folder"
cd "$folder"
apt-get download -qq runsc=0.0~20221219.0-2+b3
dpkg -x runsc_*.deb package
seen=$(package/usr/bin/runsc --root state --network none --ignore-cgroups do /usr/bin/python3 -c '
import time
clock, readings = time.CLOCK_THREAD_CPUTIME_ID, set()
while len(readings) < 20:
    readings.add(time.clock_gettime_ns(clock))
readings = sorted(readings)
step = min(later - earlier for earlier, later in zip(readings, readings[1:]))
print(f"declared {round(time.clock_getres(clock) * 1e9)} ns, shortest step {step} ns")' </dev/null)
echo "$seen"
[[ $seen == 'declared 1 ns, shortest step 10000000 ns' ]]
