#!/usr/bin/env bash
# Checks the rubrics and verifies the course. Arguments are passed to `moulinette verify`.
# Skips each exercise whose .verified.lock fits, unless the workflow was started by hand.
set -euo pipefail
cd "$(dirname "$0")/.."
work=$PWD/target/course-ci
export MOULINETTE_CACHE=$work/cache
mkdir -p "$work"

# The workflows name a release, so that a new Rust cannot fail a push.
install_rust() {
  if [[ -n ${RUST_RELEASE-} && $(rustc --version) != "rustc $RUST_RELEASE"[.\ ]* ]]; then
    rustup toolchain install "$RUST_RELEASE" --profile minimal --no-self-update
    export RUSTUP_TOOLCHAIN=$RUST_RELEASE
  fi
  if ! { cargo clippy --version && rustfmt --version; } &>/dev/null; then
    rustup component add clippy rustfmt
  fi
}

download_program() {
  program=$PWD/target/moulinette
  curl --fail --silent --show-error --location --retry 3 --url "$MOULINETTE_URL" |
    tar --extract --gzip --to-stdout --wildcards '*/moulinette' >"$program"
  chmod +x "$program"
}

install_rust
if [[ -n ${MOULINETTE_PROGRAM-} ]]; then
  # The artifact of an earlier job may have lost its permissions.
  program=$MOULINETTE_PROGRAM
  chmod +x "$program"
elif [[ -f .ci/gate ]]; then
  # The repository of the built-in course has the program's sources.
  program=$(bash .ci/gate program)
elif [[ -n ${MOULINETTE_URL-} ]]; then
  download_program
elif [[ -f .ci/moulinette.gz ]]; then
  program=$PWD/target/moulinette
  gzip --decompress --stdout .ci/moulinette.gz >"$program"
  chmod +x "$program"
elif [[ -f .ci/moulinette ]]; then
  program=.ci/moulinette
  chmod +x "$program"
elif ! program=$(command -v moulinette); then
  echo "error: moulinette is missing; commit the compressed program as .ci/moulinette.gz," \
    "or set MOULINETTE_URL to the address of a release archive (a fork's run gets no secret)" >&2
  exit 70
fi

case ${GITHUB_EVENT_NAME:-${CI_PIPELINE_SOURCE-}} in
  workflow_dispatch | web | api | schedule) set -- --no-cache "$@" ;;
  *) set -- --changed "$@" ;;
esac

"$program" rubric check --course .
"$program" verify --course . "$@"

# A workflow may keep the cache, which would grow with each edit of an exercise.
[[ ! -d $MOULINETTE_CACHE/kit ]] || "$program" kit prune --course .
