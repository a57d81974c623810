#!/usr/bin/env bash
# Gradescope runs this once, when it builds the autograder's image.
set -euo pipefail
umask 022
cd "${AUTOGRADER_DIR:-/autograder}/source"
chmod 600 settings.sh

if ! hash cc curl jq 2>/dev/null; then
  apt-get update
  DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
    ca-certificates curl gcc jq libc6-dev
fi

sha256sum --check handout.tar.gz.sha256
tar --extract --gzip --no-same-owner --file handout.tar.gz
# Both hold the secret tests.
chmod go= handout.tar.gz moulinette-handout/course
# Submissions are compiled under other user IDs, which must reach the handout's libraries.
chmod a+x . ..

release=$(sed -n 's/^channel = "\(.*\)"$/\1/p' moulinette-handout/rust-toolchain.toml)
components=$(sed -n '/^components = /{s/^[^[]*//;s/[][" ]//g;p}' moulinette-handout/rust-toolchain.toml)
has_toolchain() {
  [[ $(rustc --version 2>/dev/null) == "rustc $release "* ]] || return
  for component in ${components//,/ }; do
    [[ -x $(rustc --print sysroot)/bin/${component/clippy/clippy-driver} ]] || return
  done
}
if ! has_toolchain; then
  export RUSTUP_HOME=/opt/rustup CARGO_HOME=/opt/cargo PATH=/opt/cargo/bin:$PATH
  curl --proto '=https' --fail --silent --show-error --retry 3 https://sh.rustup.rs |
    sh -s -- -y --no-modify-path --profile minimal --default-toolchain "$release" \
      ${components:+--component "$components"}
fi
# run_autograder does not inherit this script's environment.
ln -sfn "$(rustc --print sysroot)" toolchain

# Fail now, rather than on the first submission, if the handout cannot run in this image.
RUSTC=$PWD/toolchain/bin/rustc moulinette-handout/bin/moulinette doctor \
  --cache-dir cache --allow-host-loopback
