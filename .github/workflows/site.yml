# Publishes the documentation of main on GitHub Pages. Only the job that deploys may write, and it runs no code from the repository or from npm.
name: site
on:
  push:
    branches: [main]
  workflow_dispatch:
permissions: {}
concurrency:
  group: site
jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        persist-credentials: false
    - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
      with:
        node-version: 26
    # The variable DOCS_BASE is needed only for a custom domain.
    - run: make site REPOSITORY="$GITHUB_REPOSITORY"
      env:
        DOCS_BASE: ${{ vars.DOCS_BASE }}
    - uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
      with:
        path: dist/docs
  deploy:
    needs: [build]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    permissions:
      pages: write
      id-token: write # proves to GitHub Pages which workflow deploys
    steps:
    - id: deploy
      uses: actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0
