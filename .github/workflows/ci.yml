# Runs all tests for each push, pull request and release, and starts the package on the systems that the tests do not cover.
name: ci

on:
  push:
    branches: ['**']
  pull_request:
  workflow_call:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        # Together, these are all tests. None of them is left out because of test/passed.json.
        suite: [core, test/clients/console, test/clients/image, test/kubernetes, test/process/package]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      # The tests install packages of Debian. As root, they create namespaces, mount file systems and start Docker.
      image: debian:bookworm
      # The folders of Docker and containerd cannot lie on the container's overlay.
      options: --privileged --init --volume /tmp
    steps:
      - name: Install the tools that .ci/run expects
        run: |
          apt-get update -qq
          apt-get install -y -qq git curl bzip2 procps g++ maven openjdk-17-jdk-headless
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          # The tests compare with earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 20
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run
        env:
          CI_SUITE: ${{ matrix.suite }}

  package:
    strategy:
      fail-fast: false
      matrix:
        system: [macos-latest, ubuntu-24.04-arm]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 20
      - run: npm pack
      - run: .ci/send-record caudal-*.tgz
