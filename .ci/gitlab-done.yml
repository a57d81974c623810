# The pipeline that .gitlab-ci.yml starts if every record fits. GitLab refuses an empty pipeline.
skipped:
  image: rust:1.95.0
  variables:
    GIT_STRATEGY: none
  script:
    - echo "Every exercise is unchanged since it was found valid."
