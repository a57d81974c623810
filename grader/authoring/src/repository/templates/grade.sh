#!/usr/bin/env bash
# Grades this repository with the handout from install.sh, and writes reports to target/moulinette.
# Arguments are passed to `moulinette grade`.
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
source .moulinette/settings.sh

if [[ -n $ASSIGNMENT ]]; then
  GRADE_OPTIONS+=(--assignment "$ASSIGNMENT")
  # A later assignment takes over once you copy one of its new exercises into this repository.
  export MOULINETTE_ASSIGNMENT_IS_STORED=1
fi

# The first run has no baseline to compare with, and only writes one.
options=()
baseline=''
first_baseline=''
set -- "${GRADE_OPTIONS[@]}" "$@"
while (($#)); do
  [[ $1 != --baseline=* ]] || set -- --baseline "${1#*=}" "${@:2}"
  if [[ $1 == --baseline && -n ${2-} ]]; then
    baseline=$2
    shift
  else
    options+=("$1")
  fi
  shift
done
if [[ -n $baseline && ! -e $baseline && " ${options[*]} " == *[\ =]"$baseline "* ]]; then
  echo "note: there is no baseline yet, so this run writes $baseline" >&2
  first_baseline=$baseline
elif [[ -n $baseline ]]; then
  options+=(--baseline "$baseline")
fi

reports=target/moulinette
mkdir -p "$reports"
rm -f "$reports"/{summary.md,report.html,junit.xml}
[[ $baseline -ef $reports/scorecard.json ]] || rm -f "$reports/scorecard.json"

status=0
"${HANDOUT_DIR:-.moulinette/local}/moulinette-handout/bin/moulinette" grade . --format terminal \
  --report "json=$reports/scorecard.json" \
  --report "markdown=$reports/summary.md" \
  --report "html=$reports/report.html" \
  --report "junit=$reports/junit.xml" \
  "${options[@]}" || status=$?

# A scorecard without a mark or without a passed check is no baseline.
if [[ -n $first_baseline ]]; then
  if ((status > 1)) || ! grep -qs '"verdict": *"passed"' "$first_baseline"; then
    rm -f "$first_baseline"
  fi
fi
exit "$status"
