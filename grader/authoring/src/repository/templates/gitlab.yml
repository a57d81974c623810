# Grades every push. The assignment and the threshold are set in .moulinette/settings.sh.
moulinette:
  image: rust:@RUST@
  timeout: 30 minutes
  interruptible: true
  cache:
    - key: moulinette-handout
      paths:
        - .moulinette/local/handout.tar.gz
      when: always
    # The file of `--baseline`, if settings.sh has that gate.
    # A run with a regression leaves the file as it was.
    - key: moulinette-baseline-$CI_COMMIT_REF_SLUG
      paths:
        - card.json
      when: always
  script:
    - bash .moulinette/install.sh
    # Remove --allow-host-loopback on a runner that is not disposable.
    - bash .moulinette/grade.sh --allow-host-loopback
  artifacts:
    when: always
    expose_as: scorecard
    paths:
      - target/moulinette/
    reports:
      junit: target/moulinette/junit.xml
