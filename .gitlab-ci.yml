# Checks the rubrics and verifies the changed exercises. A run started by hand verifies them all.
verify:
  image: rust:1.95.0
  timeout: 3 hours
  script:
    - bash .ci/verify-course --allow-host-loopback

# Runs the grader's lints and the README's tests when the grader changes.
grader:
  image: rust:1.95.0
  rules:
    - if: $CI_COMMIT_BRANCH
      changes:
        - "grader/**/*"
        - "tests/Cargo.toml"
        - "tests/bench/**/*"
        - "tests/compare/**/*"
        - "tests/e2e/**/*"
        - "Cargo.lock"
        - "*.toml"
        - ".cargo/*"
        - ".ci/*"
        - ".gitlab-ci.yml"
  script:
    - rustup component add clippy rustfmt
    - bash .ci/run lint
    - cargo test --locked
