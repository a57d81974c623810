# Checks the rubrics and verifies the changed exercises. A run started by hand verifies them all.
name: course

on: [push, workflow_dispatch]

permissions:
  contents: read

env:
  RUST_RELEASE: "1.95.0"

jobs:
  # The shards share one build, so a shard without changed exercises ends at once.
  build:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - name: Build
        run: |
          rustup toolchain install "$RUST_RELEASE" --profile minimal --no-self-update
          cargo "+$RUST_RELEASE" build --locked --package moulinette --no-default-features

      - uses: actions/upload-artifact@v6
        with:
          name: program
          path: target/debug/moulinette
          if-no-files-found: error
          retention-days: 1

  # A change of the judge makes every record stale, and one job would then run for hours.
  shard:
    needs: build
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - uses: actions/download-artifact@v6
        with:
          name: program
          path: target/debug

      - name: Enable namespaces for the sandbox
        if: runner.environment == 'github-hosted'
        run: |
          sudo -n sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 ||
            echo "Continuing without namespaces."

      - name: Verify
        run: |
          MOULINETTE_PROGRAM=target/debug/moulinette bash .ci/verify-course \
            --allow-host-loopback --shard "${{ matrix.shard }}/${{ strategy.job-total }}"

  # The status check to require. A skipped job counts as passed, so this job always runs.
  verify:
    needs: shard
    if: always()
    runs-on: ubuntu-24.04
    steps:
      - run: test "${{ needs.shard.result }}" = success
