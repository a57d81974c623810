# Checks the rubrics and verifies the course on every push. The cache holds the solutions.
name: course

on: [push, workflow_dispatch]

permissions:
  contents: read

# A later push waits, so that it starts from this run's cache.
concurrency: course-${{ github.ref }}

jobs:
  verify:
    runs-on: ubuntu-24.04
    env:
      RUST_RELEASE: "@RUST@"
      MOULINETTE_URL: ${{ secrets.MOULINETTE_URL }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - name: Enable namespaces for the sandbox
        if: runner.environment == 'github-hosted'
        run: |
          sudo -n sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 ||
            echo "Continuing without namespaces."

      # A cache cannot be updated, so each run restores the newest cache and saves another.
      - uses: actions/cache/restore@v5
        with:
          path: target/course-ci
          key: course-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: course-

      # The timeout leaves time to save the cache, from which the next run continues.
      - name: Verify
        timeout-minutes: 330
        run: bash .ci/verify-course --allow-host-loopback

      - uses: actions/cache/save@v5
        if: always()
        with:
          path: target/course-ci
          key: course-${{ github.run_id }}-${{ github.run_attempt }}
