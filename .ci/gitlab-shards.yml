# The pipeline that .gitlab-ci.yml starts if an exercise needs verification.
# A change of the judge makes every record stale, and one job would then run for hours.
shard:
  image: rust:1.95.0
  parallel: 6
  timeout: 3 hours
  needs:
    - pipeline: $PARENT_PIPELINE_ID
      job: plan
  script:
    - export MOULINETTE_PROGRAM=target/program/moulinette CI_PIPELINE_SOURCE=$PARENT_PIPELINE_SOURCE
    - bash .ci/verify-course --allow-host-loopback --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL"
