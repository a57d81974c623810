# Checks the rubrics and verifies the course on every push. The cache holds the solutions.
verify:
  image: rust:1.95.0
  timeout: 3 hours
  variables:
    # Leaves time to save the cache, from which the next run continues.
    RUNNER_SCRIPT_TIMEOUT: 165m
    CACHE_COMPRESSION_LEVEL: fast
    FF_USE_FASTZIP: "true"
  cache:
    key: course
    paths:
      - target/course-ci
    when: always
  script:
    - bash .ci/verify-course --allow-host-loopback
