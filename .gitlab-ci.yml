default:
  image: rust:1.95.0

# Checks the rubrics, and finds out whether an exercise needs verification.
plan:
  stage: build
  # GitLab cannot compute a key in a script, so `.ci/gate` compares the key itself.
  cache:
    key: program-$CI_COMMIT_REF_SLUG
    fallback_keys: [program-$CI_DEFAULT_BRANCH]
    paths: [target/program]
    when: always
  script:
    - plan=$(bash .ci/gate plan)
    - cp ".ci/gitlab-$plan.yml" target/next.yml
  artifacts:
    paths: [target/program, target/next.yml]
    expire_in: 1 day

verify:
  needs: [plan]
  variables:
    PARENT_PIPELINE_ID: $CI_PIPELINE_ID
    PARENT_PIPELINE_SOURCE: $CI_PIPELINE_SOURCE
  trigger:
    include:
      - artifact: target/next.yml
        job: plan
    strategy: depend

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
