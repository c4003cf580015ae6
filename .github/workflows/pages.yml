# Switch on GitHub Pages first, or the deployment fails with status 404: Settings, Pages, Source, "GitHub Actions".
name: pages
on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read
  pages: write
  id-token: write

jobs:
  site:
    runs-on: ubuntu-24.04
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: packaging/site/build.sh
      - uses: actions/upload-pages-artifact@v5
        with:
          path: packaging/site/target/site
      - id: deployment
        uses: actions/deploy-pages@v5
