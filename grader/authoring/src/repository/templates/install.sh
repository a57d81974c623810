#!/usr/bin/env bash
# Downloads, verifies and unpacks the handout, and installs the compiler that it needs.
# Without an address, copies the handout that is beside this repository.
#   --checksum        only print the expected checksum, for use as a cache key
#   --if-configured   succeed even if there is no handout
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
source .moulinette/settings.sh
directory=${HANDOUT_DIR:-$PWD/.moulinette/local}
archive=$directory/handout.tar.gz
handout=$directory/moulinette-handout
beside=../moulinette-handout
architecture=$(uname -m)

fail() {
  echo "error: $1; check .moulinette/settings.sh or ask your instructor" >&2
  exit 70
}

download() {
  curl --fail --silent --show-error --location --globoff --retry 3 --connect-timeout 30 \
    --url "$1" || fail "cannot download $1"
}

is_intact() {
  [[ -f $archive && $(sha256sum <"$archive") == "${checksum,,} "* ]]
}

download_handout() {
  url=${HANDOUT_URL//'{arch}'/$architecture}
  without_query=${url%%\?*}
  read -ra accepted <<<"$HANDOUT_SHA256"
  if ((${#accepted[@]} == 1)); then
    checksum=${accepted[0]}
  else
    checksum=$(download "$without_query.sha256${url#"$without_query"}")
    checksum=${checksum%%[[:space:]]*}
  fi
  [[ $checksum =~ ^[[:xdigit:]]{64}$ ]] || fail "invalid checksum (does the address need a login?)"
  [[ -z $HANDOUT_SHA256 || ${HANDOUT_SHA256,,} == *"${checksum,,}"* ]] ||
    fail "the published checksum is not in HANDOUT_SHA256"
  if [[ $1 == --checksum ]]; then
    echo "$checksum"
    exit
  fi

  mkdir -p "$directory"
  if ! is_intact; then
    download "$url" >"$archive"
    is_intact || fail "the downloaded handout does not match the checksum $checksum"
  fi
  rm -rf "$handout"
  tar --extract --gzip --no-same-owner --file "$archive" --directory "$directory"
}

# A folder that is shared with Windows or macOS is slow, and may lose the modes of files.
copy_handout() {
  if [[ ! $beside -ef $handout ]]; then
    mkdir -p "$directory"
    rm -rf "$handout"
    cp -RH "$beside" "$handout"
  fi
  chmod +x "$handout/bin/moulinette"
}

if [[ -n $HANDOUT_URL ]]; then
  download_handout "${1:-}"
elif [[ -f $beside/handout.json && ${1:-} != --checksum ]]; then
  copy_handout
else
  [[ ${1:-} == --if-configured ]] || fail "HANDOUT_URL is not set, and $beside is missing"
  echo "To install moulinette, unpack the handout beside this repository and rebuild the container."
  exit
fi

if ! grep -qF "host: $architecture-" "$handout/handout.json"; then
  echo "To emulate x86-64 in the dev container, add --platform=linux/amd64 after FROM in its Dockerfile." >&2
  fail "this handout does not run on $architecture"
fi

release=$(sed -n 's/^channel = "\(.*\)"$/\1/p' "$handout/rust-toolchain.toml")
components=$(sed -n '/^components = /{s/^[^[]*//;s/[][" ]//g;p}' "$handout/rust-toolchain.toml")
if [[ $(RUSTUP_AUTO_INSTALL=0 rustc --version 2>/dev/null) != "rustc $release "* ]]; then
  rustup toolchain install "$release" --profile minimal --no-self-update \
    ${components:+--component "$components"}
elif command -v rustup >/dev/null; then
  for component in ${components//,/ }; do
    [[ -x $(rustc --print sysroot)/bin/${component/clippy/clippy-driver} ]] ||
      rustup component add "$component"
  done
fi
echo "installed $handout/bin/moulinette"
