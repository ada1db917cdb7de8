# Each push gets lint and `make test`. Each night, and before a release, every check of test/checks/list.ts gets a job.
name: checks

on:
  push:
    branches: ['**']
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

defaults:
  run:
    shell: bash

env:
  # The oldest supported one. The check `packed` tries the newer ones.
  NODE_VERSION: '20'
  RUSTUP_TOOLCHAIN: 1.95.0

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6
        # Lint compares the proto with that of each released commit.
        with: { persist-credentials: false, fetch-depth: 0 }
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6
        with: { node-version: '${{ env.NODE_VERSION }}', package-manager-cache: false }
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --component clippy,rustfmt
      - run: make lint
      - run: make test FAIL_ON_SKIP=1

  list:
    # A called workflow sees the event of its caller, which for a release is the push of a tag.
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' || github.ref_type == 'tag'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6
        with: { persist-credentials: false }
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6
        with: { node-version: '${{ env.NODE_VERSION }}', package-manager-cache: false }
      - run: npm ci --ignore-scripts --no-audit --no-fund
      - run: npm run build:tools
      - id: list
        run: |
          names=$(node .build/test/checks/main.js --json)
          echo "names=$names" >> "$GITHUB_OUTPUT"

  check:
    needs: list
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(needs.list.outputs.names) }}
    runs-on: ubuntu-24.04
    # Checks install Debian's packages, mount disks, and start a container engine of their own.
    container:
      image: golang:1.26-bookworm
      options: --privileged --init --volume /var/lib/docker --volume /tmp
    timeout-minutes: 80
    env:
      CHECK: ${{ matrix.name }}
      DOCKER_HOST: unix:///run/checks-docker.sock
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6
        with: { persist-credentials: false, fetch-depth: 0 }
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6
        with: { node-version: '${{ env.NODE_VERSION }}', package-manager-cache: false }
      - name: Install rustup and micromamba
        run: |
          curl --proto '=https' --fail --silent --show-error https://sh.rustup.rs | sh -s -- -y --default-toolchain none
          echo "$HOME/.cargo/bin" >> "$GITHUB_PATH"
          curl --proto '=https' --fail --silent --show-error --location --output /usr/local/bin/micromamba \
            https://github.com/mamba-org/micromamba-releases/releases/latest/download/micromamba-linux-64
          chmod +x /usr/local/bin/micromamba
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --component clippy,rustfmt
      - run: chown -R root "$GITHUB_WORKSPACE"
      - run: .ci/run "$CHECK"
