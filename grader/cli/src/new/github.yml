# Checks the rubrics and verifies the changed exercises. A run started by hand verifies them all.
name: course

on:
  # Other branches are checked in their pull requests, so that no commit is checked twice.
  push:
    branches: [main, master]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: course-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    env:
      RUST_RELEASE: "@RUST@"
      MOULINETTE_URL: ${{ secrets.MOULINETTE_URL }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      # The kits, and the results of the checks that a later push leaves unchanged.
      - uses: actions/cache/restore@v5
        id: results
        continue-on-error: true
        with:
          path: target/course-ci/cache
          key: results-${{ github.sha }}
          restore-keys: results-

      - name: Enable namespaces for the sandbox
        if: runner.environment == 'github-hosted'
        run: |
          sudo -n sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 ||
            echo "Continuing without namespaces."

      - name: Verify
        run: bash .ci/verify-course --allow-host-loopback

      - uses: actions/cache/save@v5
        if: steps.results.outputs.cache-hit != 'true' && github.event_name != 'pull_request'
        continue-on-error: true
        with:
          path: target/course-ci/cache
          key: results-${{ github.sha }}
