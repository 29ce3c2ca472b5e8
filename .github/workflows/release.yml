# A tag publishes a release: docs/releasing.md. Only the last job may sign or publish, and it neither builds nor runs Quorate.
# A run that is started by hand only rehearses, also on a tag. make takes the repository and the registry from GITHUB_REPOSITORY.
name: release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions: {}
# Two runs for one tag could both find an image missing, and then overwrite each other's.
concurrency:
  group: release-${{ github.event_name }}-${{ github.ref }}
jobs:
  rehearse:
    if: github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    permissions:
      contents: read
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        persist-credentials: false
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with:
        go-version: 1.27.x
        check-latest: true
        cache: false
    - run: make release-rehearsal RELEASE_BASE=distroless
  check:
    if: github.event_name == 'push'
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    env:
      VERSION: ${{ github.ref_name }}
    permissions:
      contents: read
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        fetch-depth: 0
        persist-credentials: false
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with:
        go-version: 1.27.x
        check-latest: true
        cache: false
    - run: hack/tools/release/check-tag.sh "$VERSION" refs/remotes/origin/main # a tag could have the short name
    - run: make check-etcd-patches
  test:
    needs: [check]
    permissions:
      contents: read
    uses: ./.github/workflows/test.yml
  build:
    needs: [test]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    env:
      VERSION: ${{ github.ref_name }}
    permissions:
      contents: read
    outputs:
      checksums: ${{ steps.checksums.outputs.sha256 }}
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        persist-credentials: false
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with:
        go-version: 1.27.x
        check-latest: true
        cache: false # nothing that another job has written becomes part of a release
    - run: make release-build RELEASE_BASE=distroless
    - id: checksums
      run: echo "sha256=$(sha256sum <dist/release/checksums.txt | cut -d' ' -f1)" >>"$GITHUB_OUTPUT"
    - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
      with:
        name: release
        path: dist/release
        if-no-files-found: error
        overwrite: true # when the job is run again
  publish:
    if: github.event_name == 'push'
    needs: [build]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: release
    permissions:
      contents: write # the release on GitHub
      packages: write # images and chart
      id-token: write # signatures in the name of this workflow
    env:
      VERSION: ${{ github.ref_name }}
      RELEASE_KEY: keyless
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        persist-credentials: false
    # Go builds exact versions of cosign, crane and Helm, and verifies their sources against its checksum database.
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with:
        go-version: 1.27.x
        check-latest: true
        cache: false
    - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
      with:
        name: release
        path: dist/release
    # Any job can upload an artifact, but only the build can set its output.
    - run: sha256sum --check <<<"$CHECKSUMS  dist/release/checksums.txt"
      env:
        CHECKSUMS: ${{ needs.build.outputs.checksums }}
    - run: make release-sign
    - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
      env:
        GH_TOKEN: ${{ github.token }}
    - run: HELM_REGISTRY_CONFIG="$HOME/.docker/config.json" make release-publish
    - run: make release-github
      env:
        GH_TOKEN: ${{ github.token }}
