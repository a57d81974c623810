# Runs the grader's lints and tests, grades the references, and audits the locked crates, when the
# grader changes.
name: grader

on:
  workflow_dispatch:
  push:
    paths: &grader_files
      - "grader/**"
      - "tests/Cargo.toml"
      - "tests/bench/**"
      - "tests/browser/**"
      - "tests/compare/**"
      - "tests/e2e/**"
      - "tests/rubrics/**"
      - "POLICY.md"
      - "docs/policy.fr.md"
      - "docs/students.md"
      - "docs/students.fr.md"
      - "Cargo.lock"
      - "*.toml"
      - ".cargo/*"
      - ".ci/**"
      - ".github/workflows/grader.yml"
  # A push is compared only with the push before it, but a pull request with its base.
  pull_request:
    paths: *grader_files

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        command:
          - sudo bash .ci/install-micromamba && bash .ci/run lint
          - cargo test --locked
          - bash .ci/run variations other_courses
          # The records of the exercises do not cover the engine.
          - bash .ci/run references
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

      - name: Run
        run: ${{ matrix.command }}

  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - name: Audit the locked crates
        run: |
          cargo install --locked cargo-audit@0.22.1
          cargo audit
