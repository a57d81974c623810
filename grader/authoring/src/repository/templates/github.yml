# Grades every push. The assignment and the threshold are set in .moulinette/settings.sh.
name: moulinette

on:
  push:
  pull_request:
    # A classroom's pull request for feedback stays open, and would grade each push twice.
    branches-ignore: [feedback]
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: moulinette-${{ github.ref }}
  cancel-in-progress: true

jobs:
  grade:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - name: Enable namespaces for the sandbox
        if: runner.environment == 'github-hosted'
        run: |
          sudo -n sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 ||
            echo "Continuing without namespaces."

      - name: Look up the handout
        id: handout
        run: |
          checksum=$(bash .moulinette/install.sh --checksum)
          echo "checksum=$checksum" >>"$GITHUB_OUTPUT"

      - uses: actions/cache/restore@v5
        id: cache
        continue-on-error: true
        with:
          path: .moulinette/local/handout.tar.gz
          key: moulinette-${{ steps.handout.outputs.checksum }}

      - name: Install the handout
        run: bash .moulinette/install.sh

      # Saved here, because actions/cache saves nothing when a low mark fails the job.
      - uses: actions/cache/save@v5
        if: steps.cache.outputs.cache-hit != 'true' && github.event_name != 'pull_request'
        continue-on-error: true
        with:
          path: .moulinette/local/handout.tar.gz
          key: moulinette-${{ steps.handout.outputs.checksum }}

      # The file of `--baseline`, if settings.sh has that gate. A new handout starts a new baseline.
      - uses: actions/cache/restore@v5
        continue-on-error: true
        with:
          path: card.json
          key: baseline-${{ steps.handout.outputs.checksum }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: baseline-${{ steps.handout.outputs.checksum }}-

      # Remove --allow-host-loopback on a runner that is not disposable.
      - name: Grade
        run: bash .moulinette/grade.sh --format github --allow-host-loopback

      # A run with a regression leaves the file as it was.
      - uses: actions/cache/save@v5
        if: (!cancelled()) && hashFiles('card.json') != '' && github.event_name != 'pull_request'
        continue-on-error: true
        with:
          path: card.json
          key: baseline-${{ steps.handout.outputs.checksum }}-${{ github.run_id }}-${{ github.run_attempt }}

      - name: Publish the summary
        if: ${{ !cancelled() }}
        run: |
          if [ -f target/moulinette/summary.md ]; then
            cat target/moulinette/summary.md
          else
            echo "Grading failed, so there is no mark. See the log."
          fi >>"$GITHUB_STEP_SUMMARY"

      # The upload fails once the storage quota is used up, which says nothing about the work.
      - uses: actions/upload-artifact@v6
        if: ${{ !cancelled() }}
        continue-on-error: true
        with:
          name: scorecard
          path: target/moulinette
