#!/usr/bin/env bash
# Checks the rubrics and verifies the course. Arguments are passed to `moulinette verify`.
# Keep target/course-ci between runs, so that only changed exercises are graded again.
set -euo pipefail
cd "$(dirname "$0")/.."
kept=$PWD/target/course-ci
export MOULINETTE_CACHE=$kept/cache
mkdir -p "$kept"

# Results are cached for one compiler, so the workflows name a release.
install_rust() {
  if [[ -n ${RUST_RELEASE-} && $(rustc --version) != "rustc $RUST_RELEASE"[.\ ]* ]]; then
    rustup toolchain install "$RUST_RELEASE" --profile minimal --no-self-update
    export RUSTUP_TOOLCHAIN=$RUST_RELEASE
  fi
  if ! { cargo clippy --version && rustfmt --version; } &>/dev/null; then
    rustup component add clippy rustfmt
  fi
}

# A checkout gives every file a new time, so cargo cannot tell that the sources are unchanged.
build_program() {
  local digest
  digest=$(find grader Cargo.toml Cargo.lock -type f -exec sha256sum {} + | sort | sha256sum)
  program=$kept/bin/moulinette
  if [[ ! -x $program ]] || ! grep -qsxF "$digest" "$kept/sources"; then
    cargo install --locked --force --no-default-features --path grader --root "$kept"
    echo "$digest" >"$kept/sources"
  fi
}

download_program() {
  program=$PWD/target/moulinette
  curl --fail --silent --show-error --location --retry 3 --url "$MOULINETTE_URL" |
    tar --extract --gzip --to-stdout --wildcards '*/moulinette' >"$program"
  chmod +x "$program"
}

# An unchanged exercise needs only its results, and large kits would slow down every transfer.
drop_large_kits() {
  local kits=$MOULINETTE_CACHE/kit max_mib=500
  if [[ -d $kits ]] && (($(du -sm "$kits" | cut -f 1) > max_mib)); then
    rm -rf "$kits"
  fi
}

trap drop_large_kits EXIT
install_rust
if [[ -f grader/cli/Cargo.toml ]]; then
  build_program
elif [[ -n ${MOULINETTE_URL-} ]]; then
  download_program
elif [[ -f .ci/moulinette ]]; then
  program=.ci/moulinette
  chmod +x "$program"
elif ! program=$(command -v moulinette); then
  echo "error: moulinette is missing; commit the program as .ci/moulinette," \
    "or set MOULINETTE_URL to the address of a release archive" >&2
  exit 70
fi

"$program" rubric check --course .
"$program" verify --course . "$@"
