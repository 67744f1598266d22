# Looks for known vulnerabilities in the packages, each week and before a release.
# It is not a part of ci.yml, because its result changes without a commit.
name: audit

on:
  schedule:
    - cron: '17 5 * * 1'
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # The libraries in the bundle are devDependencies.
      - run: npm audit --package-lock-only --include=dev --audit-level=high
