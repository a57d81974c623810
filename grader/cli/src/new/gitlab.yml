# Checks the rubrics and verifies the changed exercises. A run started by hand verifies them all.
verify:
  image: rust:@RUST@
  timeout: 3 hours
  interruptible: true
  # The kits, and the results of the checks that a later push leaves unchanged.
  cache:
    key: results
    paths: [target/course-ci/cache]
  script:
    - bash .ci/verify-course --allow-host-loopback
