# Runs what is too long for CI: the long form of each test, which includes the mutation tests, and the simulation of the whole product.
# Each run has new seeds. It starts each week, and by hand before a release.
name: scheduled

on:
  schedule:
    - cron: '43 1 * * 6'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    strategy:
      fail-fast: false
      matrix:
        # Together, these are all tests. GitHub ends a job after six hours, so the large folders are split by the alphabet.
        suites:
          - bench broker cli client common console operator scripts test/rules test/support
          - test/sim/[a-l]*
          - test/sim/[m-o]*
          - test/sim/[p-q]*
          - test/sim/[r-z]*
          - test/process
          - test/clients/[a-c]*
          - test/clients/[d-z]*
          - test/kubernetes
    uses: ./.github/workflows/on-debian.yml
    with:
      # Only a long form boots a guest. It downloads its kernel itself.
      command: .ci/install && apt-get update -qq && apt-get install -y -qq --no-install-recommends qemu-system-x86 && make programs long SUITES='${{ matrix.suites }}' SEED=${{ github.run_number }}000000 REQUIRE_ALL_CLIENTS=1
      minutes: 360

  explore:
    uses: ./.github/workflows/on-debian.yml
    with:
      command: .ci/install && make explore MINUTES=240 SEED=${{ github.run_number }}000000
      minutes: 300
