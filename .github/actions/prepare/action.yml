name: Prepare
description: Prepares a job's Debian container. ./mq installs the other tools when it needs them.
runs:
  using: composite
  steps:
    # The checkout belongs to the runner's user, and the container runs as root.
    - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      shell: sh
    # Without ip, the campaigns would leave out the network faults.
    - run: apt-get update -qq && apt-get install -qq --no-install-recommends iproute2
      shell: sh
    # Debian 12 has no package for this version.
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
