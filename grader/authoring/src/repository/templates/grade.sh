#!/usr/bin/env bash
# Grades this repository with the handout from install.sh, and writes reports to target/moulinette.
# Arguments are passed to `moulinette grade`.
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
source .moulinette/settings.sh

reports=target/moulinette
mkdir -p "$reports"
rm -f "$reports"/{summary.md,report.html,junit.xml}
# The previous scorecard may be the baseline.
[[ "${GRADE_OPTIONS[*]} $*" == *--baseline* ]] || rm -f "$reports/scorecard.json"
if [[ -n $ASSIGNMENT ]]; then
  GRADE_OPTIONS+=(--assignment "$ASSIGNMENT")
  # A later assignment takes over once you copy one of its new exercises into this repository.
  export MOULINETTE_ASSIGNMENT_IS_STORED=1
fi
exec "${HANDOUT_DIR:-.moulinette/local}/moulinette-handout/bin/moulinette" grade . \
  --output "$reports/scorecard.json" \
  --report "markdown=$reports/summary.md" \
  --report "html=$reports/report.html" \
  --report "junit=$reports/junit.xml" \
  "${GRADE_OPTIONS[@]}" "$@"
