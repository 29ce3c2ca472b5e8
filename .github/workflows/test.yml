# A pull request gets the stages of .ci/run; main and a release get those of `make test-all`. The soak runs each week.
# hack/make/stages.mk lists them.
name: test
on:
  pull_request:
  push:
    branches: [main]
  schedule:
  - cron: "17 2 * * 6"
  workflow_call:
permissions:
  contents: read
defaults:
  run:
    shell: bash # with pipefail
concurrency:
  group: test-${{ github.workflow }}-${{ github.ref }}-${{ github.event_name }}
  cancel-in-progress: true
jobs:
  stages:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      matrix: ${{ steps.list.outputs.matrix }}
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        persist-credentials: false
    - id: list
      run: make stages-matrix | sed 's/^/matrix=/' >>"$GITHUB_OUTPUT"
      env:
        TIERS: ${{ github.event_name == 'pull_request' && 'test test-ci' || github.event_name == 'schedule' && 'soak' || 'test-all' }}
  make:
    name: ${{ matrix.stage }}
    needs: [stages]
    strategy:
      fail-fast: false
      matrix:
        include: ${{ fromJSON(needs.stages.outputs.matrix) }}
    runs-on: ubuntu-24.04
    continue-on-error: ${{ matrix.optional }}
    timeout-minutes: 360 # a job that reaches this limit counts as cancelled, even if it is optional, so the step has a lower one
    env:
      QUORATE_TEST_STRICT: 1
      SOAK_ROUNDS: 1
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        fetch-depth: 0 # lint compares the CRDs with the last tag, and a test upgrades from it
        persist-credentials: false
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with:
        go-version: 1.27.x
        check-latest: true
    - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
      with:
        node-version: 26
    # Some stages install programs from conda-forge.
    - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      with:
        init-shell: none
    # Chromium's sandbox and the tests of full volumes need user namespaces, which Ubuntu restricts.
    - run: sudo sysctl --ignore --write kernel.apparmor_restrict_unprivileged_userns=0
    - if: matrix.stage == 'test-manifests'
      run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends prometheus
    - run: ${{ matrix.root && 'sudo --preserve-env=QUORATE_TEST_STRICT,SOAK_ROUNDS env "PATH=$PATH:/usr/sbin:/sbin"' || '' }} make ${{ matrix.stage }}
      timeout-minutes: ${{ startsWith(matrix.stage, 'soak') && 350 || 120 }}
  kind:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        persist-credentials: false
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with:
        go-version: 1.27.x
        check-latest: true
    # kind, kubectl and Docker are on the runner.
    - run: make demo CLUSTER=kind
