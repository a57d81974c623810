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

env:
  RUST_RELEASE: "1.95.0"

jobs:
  # Checks the rubrics, and finds the shards that have an exercise to verify.
  plan:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    outputs:
      plan: ${{ steps.plan.outputs.plan }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - name: Compute the program's key
        id: key
        run: |
          key=$(bash .ci/gate key)
          echo "key=$key" >>"$GITHUB_OUTPUT"

      - uses: actions/cache/restore@v5
        id: cache
        continue-on-error: true
        with:
          path: target/program
          key: program-${{ steps.key.outputs.key }}

      - name: Build the program, unless it is cached
        run: bash .ci/gate program

      - uses: actions/cache/save@v5
        if: steps.cache.outputs.cache-hit != 'true' && github.event_name != 'pull_request'
        continue-on-error: true
        with:
          path: target/program
          key: program-${{ steps.key.outputs.key }}

      - name: Check the rubrics and the records
        id: plan
        run: |
          plan=$(bash .ci/gate plan)
          echo "plan=$plan" >>"$GITHUB_OUTPUT"

      # If the storage quota is used up, each shard builds the program itself.
      - uses: actions/upload-artifact@v6
        if: steps.plan.outputs.plan != '[]'
        continue-on-error: true
        with:
          name: program
          path: target/program
          if-no-files-found: error
          retention-days: 1

  # A change of the judge makes every record stale, and one job would then run for hours.
  shard:
    needs: plan
    if: needs.plan.outputs.plan != '[]'
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(needs.plan.outputs.plan) }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - uses: actions/download-artifact@v7
        continue-on-error: true
        with:
          name: program
          path: target/program

      # The kits, and the results of the checks that a later push leaves unchanged.
      - uses: actions/cache/restore@v5
        id: results
        continue-on-error: true
        with:
          path: target/course-ci/cache
          key: results-${{ matrix.shard }}-${{ github.sha }}
          restore-keys: results-${{ matrix.shard }}-

      - name: Enable namespaces for the sandbox
        if: runner.environment == 'github-hosted'
        run: |
          sudo -n sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 ||
            echo "Continuing without namespaces."

      - name: Verify
        run: bash .ci/verify-course --allow-host-loopback --shard "${{ matrix.shard }}/6"

      - uses: actions/cache/save@v5
        if: steps.results.outputs.cache-hit != 'true' && github.event_name != 'pull_request'
        continue-on-error: true
        with:
          path: target/course-ci/cache
          key: results-${{ matrix.shard }}-${{ github.sha }}

  # The status check to require. A skipped job counts as passed, so this job always runs.
  verify:
    needs: [plan, shard]
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - run: |
          test "${{ needs.plan.outputs.plan }}" = '[]' ||
            test "${{ needs.shard.result }}" = success
