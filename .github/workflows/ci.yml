# docs/internals/github-workflow.md
name: CI

on:
  push:
    branches: [main]
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

defaults:
  run:
    shell: bash

env:
  CCACHE_DIR: /var/cache/ccache

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      options: --init --shm-size=1g
    steps:
      - name: Install git for the checkout
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git zstd
      - uses: actions/checkout@v4
      - uses: actions/cache@v4
        with:
          path: /var/cache/ccache
          key: ccache-${{ github.sha }}
          restore-keys: ccache-
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run

  coverage:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    container:
      image: debian:12
      options: --init --shm-size=1g
    steps:
      - name: Install git for the checkout
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: tools/test --group coverage

  scan:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/scan secrets
      - run: .ci/scan dependencies

  package:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: debian:12
      options: --init --shm-size=1g
    steps:
      - name: Install git for the checkout
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git zstd
      - uses: actions/checkout@v4
      - uses: actions/cache@v4
        with:
          path: /var/cache/ccache
          key: package-ccache-${{ github.sha }}
          restore-keys: package-ccache-
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Package a plain build
        if: github.ref_type != 'tag'
        run: tools/package --no-profile --out build-package/latest
      - name: Package a profile-guided build
        if: github.ref_type == 'tag'
        run: |
          version=${GITHUB_REF_NAME#v}
          grep -qF " version: '$version'" meson.build || { echo "::error::meson.build does not have the tag's version, $version"; exit 1; }
          tools/package --version "$version" --out build-package/latest
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: build-package/latest
          if-no-files-found: error
          retention-days: 1

  image:
    needs: package
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    env:
      COMPOSE_FILE: deploy/compose/compose.yaml
      COMPOSE_PROFILES: single
    steps:
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v3
      - uses: actions/download-artifact@v8
        with:
          name: packages
          path: build-package/latest
      - name: Build the image and start a node
        run: docker compose up --build --wait
      - run: .ci/scan image bitvelocity-node
      - name: Install k6 and gnuplot
        run: . tools/install.sh && install_missing gnuplot-nox python3-yaml && fetch_k6
      - run: tools/load smoke http://127.0.0.1:8080
      - uses: zaproxy/action-baseline@v0.15.0
        with:
          target: http://127.0.0.1:8080/shop/
          # With -I, only the rules that the file marks FAIL fail the step.
          cmd_options: -I -c .ci/zap-rules.tsv
          fail_action: true
          allow_issue_writing: false
      - if: failure()
        run: docker compose logs
      - name: Keep the tested image for the release
        if: github.ref_type == 'tag'
        run: docker save --output image.tar bitvelocity-node
      - if: github.ref_type == 'tag'
        uses: actions/upload-artifact@v7
        with:
          name: image
          path: image.tar
          retention-days: 1

  # Without a licence, nobody may use what is published.
  licence:
    if: github.ref_type == 'tag'
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      found: ${{ steps.search.outputs.found }}
    steps:
      - uses: actions/checkout@v4
      - id: search
        run: |
          for file in {LICENSE,LICENCE,COPYING}{,.md,.txt}; do
            if [ -s "$file" ]; then echo found=true >>"$GITHUB_OUTPUT"; exit; fi
          done
          echo "::notice::Nothing is published, because the project has no licence file."

  publish:
    needs: [test, coverage, scan, package, image, licence]
    if: github.ref_type == 'tag' && needs.licence.outputs.found == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: packages
      - uses: actions/download-artifact@v8
        with:
          name: image
      - run: sha256sum --check SHA256SUMS
      - name: Push the image
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          docker load --input image.tar
          docker tag bitvelocity-node "$image"
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker push "$image"
      - name: Create the release
        run: |
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --notes "See CHANGELOG.md." \
            ./*.deb bitvelocity-*-linux-*.tar.gz SHA256SUMS
