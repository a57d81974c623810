default:
  image: rust:1.95.0

# The shards share one build, so a shard without changed exercises ends at once.
build:
  stage: build
  script:
    - cargo build --locked --package moulinette --no-default-features
    - strip target/debug/moulinette
  artifacts:
    paths: [target/debug/moulinette]
    expire_in: 1 day

# Checks the rubrics and verifies the changed exercises. A run started by hand verifies them all.
# A change of the judge makes every record stale, and one job would then run for hours.
verify:
  parallel: 6
  timeout: 3 hours
  script:
    - export MOULINETTE_PROGRAM=target/debug/moulinette
    - bash .ci/verify-course --allow-host-loopback --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL"

# The other jobs run when the grader changes.
.grader:
  needs: []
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

grader:
  extends: .grader
  script:
    - rustup component add clippy rustfmt
    - bash .ci/run lint
    - cargo test --locked

variations:
  extends: .grader
  timeout: 90 minutes
  variables:
    # A container has no namespaces.
    MOULINETTE_TESTS_LACKING: namespaces user-namespaces mount-namespace operation-unshare
  script:
    - rustup component add clippy rustfmt
    - bash .ci/run variations other_courses

audit:
  extends: .grader
  script:
    - cargo install --locked cargo-audit@0.22.1
    - cargo audit
