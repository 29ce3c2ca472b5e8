# A tag publishes a release: docs/releasing.md.
name: release
on:
  push:
    tags: ["v*"]
permissions: {}
jobs:
  release:
    runs-on: ubuntu-24.04
    permissions:
      contents: write # the release on GitHub
      packages: write # images and chart
      id-token: write # signatures in the name of this workflow
    env:
      VERSION: ${{ github.ref_name }}
      RELEASE_KEY: keyless
      RELEASE_BASE: gcr.io/distroless/static-debian12:nonroot
      PRERELEASE: ${{ contains(github.ref_name, '-') }}
      GH_TOKEN: ${{ github.token }}
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with:
        go-version-file: go.mod
        cache: false # nothing that another workflow has written becomes part of a release
    - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      with:
        init-shell: none
    - run: make release
    - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
    - run: HELM_REGISTRY_CONFIG="$HOME/.docker/config.json" make release-publish
    - run: gh release create "$VERSION" dist/release/* --verify-tag --title "$VERSION" --notes-file dist/release/notes.md --prerelease="$PRERELEASE"
