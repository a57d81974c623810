# Checks the rubrics and verifies the changed exercises. A run started by hand verifies them all.
verify:
  image: rust:@RUST@
  timeout: 3 hours
  interruptible: true
  script:
    - bash .ci/verify-course --allow-host-loopback
