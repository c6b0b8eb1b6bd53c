name: CI

on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # ./mq installs Debian 12's packages. On Ubuntu, Chromium is a snap, and the linters have other versions.
    # The fault tests need privileges for mounts and network namespaces, an init that reaps killed servers, and a /tmp
    # that is no overlay. Chromium needs the shared memory.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init --volume /tmp --shm-size 2g
    env:
      LANG: C.UTF-8
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - uses: actions/cache@v5
        with:
          # Maven ignores HOME, which the runner changes.
          path: /root/.m2/repository
          key: maven-${{ matrix.part }}-${{ hashFiles('**/pom.xml', '!**/target/**') }}
      - run: .ci/run ${{ matrix.part }}/3
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: logs-${{ matrix.part }}
          retention-days: 14
          path: |
            target/test-logs*
            **/target/*-reports
            broker/mq-core/target/simulation

  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: .ci/image
