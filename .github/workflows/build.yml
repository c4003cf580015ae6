name: build
on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./mvnw verify -Pchecks -DskipTests
      - run: ./mvnw verify -Dhone.quiet=false
      - run: ./mvnw verify -Pslow,checks
      - run: testing/checks/rounding/run.sh
      - run: testing/run JdkDownloadTest "-Dhone.shell=$(command -v pwsh)"

  # The README's commands, without a JDK. Hone has never run on these systems, so a release does not wait for them.
  macos:
    runs-on: macos-15
    timeout-minutes: 90
    env:
      JAVA_HOME: ""
      HONE_JDK_FOLDERS: none
    steps:
      - uses: actions/checkout@v7
      - run: ./hone quickstart
      - run: ls ~/.cache/hone/jdks/temurin-*
      - run: ./hone doctor | grep 'native, for neon'
      - run: ./mvnw verify -Dhone.quiet=false
        if: ${{ !cancelled() }}

  windows:
    runs-on: windows-2025
    timeout-minutes: 90
    env:
      JAVA_HOME: ""
      HONE_JDK_FOLDERS: none
    defaults:
      run:
        shell: cmd
    steps:
      - uses: actions/checkout@v7
      - run: hone.cmd quickstart
      - run: cd /d "%LOCALAPPDATA%/hone/jdks" && dir temurin-*
      - run: mvnw.cmd verify -Dhone.quiet=false
        if: ${{ !cancelled() }}

  installed:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./mvnw -B -ntp -Pinstalled -pl :hone-installed -am test

  cuda-downloads:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: >
          ./mvnw -B -ntp -Pnull-gpu -pl :hone-null-gpu -am package -Dtest=DownloadTest -Dnull-gpu.downloads=true
          -Dsurefire.failIfNoSpecifiedTests=false

  dockerfile:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - run: docker run --rm -i hadolint/hadolint:v2.12.0 < Dockerfile

  # GitHub allows several drafts for a tag, so only one job creates it.
  draft:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: test
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
      TAG: ${{ github.ref_name }}
    steps:
      - run: gh release view "$TAG" >/dev/null 2>&1 || gh release create "$TAG" --draft --verify-tag --generate-notes

  archive:
    needs: draft
    strategy:
      fail-fast: false
      matrix:
        include:
          - {os: ubuntu-24.04, format: tar.gz}
          - {os: macos-15, format: tar.gz}
          - {os: windows-2025, format: zip}
    runs-on: ${{ matrix.os }}
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./mvnw -B -ntp -Pdist -Dquickly -pl :hone-dist -am package
        shell: bash
      - name: Attach the archive to the release
        shell: bash
        env:
          GH_TOKEN: ${{ github.token }}
          TAG: ${{ github.ref_name }}
        run: gh release upload "$TAG" packaging/dist/target/hone-*.${{ matrix.format }} --clobber
