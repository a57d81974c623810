default:
  image: rust:1.95.0
  interruptible: true

# Builds the program, unless it is cached.
program:
  stage: build
  timeout: 30 minutes
  # All branches use one key, since an unprotected branch cannot read the cache of a protected one.
  # `.ci/gate` builds again if the cached program is from other sources. A fork has its own caches.
  cache:
    key: program
    paths: [target/program]
  script:
    - bash .ci/gate program
  artifacts:
    paths: [target/program]
    expire_in: 1 day

# Checks the rubrics and verifies the changed exercises. A run started by hand verifies them all.
# A change of the judge makes every record stale, and one job would then run for hours.
verify:
  needs: [program]
  parallel: 6
  timeout: 3 hours
  script:
    - bash .ci/verify-course --allow-host-loopback --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL"

# The other jobs run when the grader changes.
.grader:
  needs: []
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      changes:
        paths: &grader_files
          - "grader/**/*"
          - "tests/Cargo.toml"
          - "tests/bench/**/*"
          - "tests/browser/**/*"
          - "tests/compare/**/*"
          - "tests/e2e/**/*"
          - "tests/rubrics/**/*"
          - "POLICY.md"
          - "docs/policy.fr.md"
          - "docs/students.md"
          - "docs/students.fr.md"
          - "Cargo.lock"
          - "*.toml"
          - ".cargo/*"
          - ".ci/**/*"
          - ".gitlab-ci.yml"
    # Without `compare_to`, a new branch always counts as changed, and later only the last push does.
    - if: $CI_COMMIT_BRANCH && $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH
      changes:
        paths: *grader_files
        compare_to: refs/heads/$CI_DEFAULT_BRANCH

grader:
  extends: .grader
  script:
    - rustup component add clippy rustfmt
    - bash .ci/install-micromamba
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

# The records of the exercises do not cover the engine.
references:
  extends: .grader
  timeout: 90 minutes
  script:
    - rustup component add clippy rustfmt
    - bash .ci/run references

audit:
  extends: .grader
  script:
    - cargo install --locked cargo-audit@0.22.1
    - cargo audit
