#!/usr/bin/env bash
# problemtools 1.20260907 on glibc 2.36: with a tolerance, the default validator reads numbers with
# `scanf`. It then accepts an exponent without digits, and hexadecimal numbers, for a decimal answer.
# Seen, for the answer 16 (42 is accepted, 43 is wrong): 16e=42 16E-=42 0x10=42 16f=43
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
python3 -m pip install -q --no-compile --no-deps --target . problemtools==1.20260907
validator=problemtools/support/default_validator
chmod +x $validator
echo 16 > answer
seen=
for output in 16e 16E- 0x10 16f; do
  status=0
  $validator /dev/null answer . float_tolerance 1e-6 <<<"$output" || status=$?
  seen+="$output=$status "
done
echo "$seen"
[ "$seen" = '16e=42 16E-=42 0x10=42 16f=43 ' ]
