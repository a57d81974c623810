# Runs the grader's lints and the README's tests when the grader changes.
name: grader

on:
  workflow_dispatch:
  push:
    paths:
      - "grader/**"
      - "tests/Cargo.toml"
      - "tests/bench/**"
      - "tests/compare/**"
      - "tests/e2e/**"
      - "Cargo.lock"
      - "*.toml"
      - ".cargo/*"
      - ".ci/*"
      - ".github/workflows/grader.yml"

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      RUSTUP_TOOLCHAIN: "1.95.0"
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - name: Enable namespaces for the sandbox
        if: runner.environment == 'github-hosted'
        run: |
          sudo -n sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 ||
            echo "Continuing without namespaces."

      - name: Install Rust
        run: |
          rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update \
            --component clippy,rustfmt

      - name: Lint
        run: bash .ci/run lint

      - name: Test
        run: cargo test --locked
