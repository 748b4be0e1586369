name: release
# Builds a version tag twice, compares the builds, signs one, and publishes it: the images as
# ghcr.io/OWNER/sightline-NAME:VERSION, the files as a release on GitHub. See docs/reference/releases.md.
# No job that builds or scans has a token that can write or sign, and none uses a cache.
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+*"]
permissions: {}
concurrency:
  group: release-${{ github.ref }}
defaults:
  run:
    # Unlike the default, this fails if any command of a pipe fails.
    shell: bash
jobs:
  prepare:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: read
    outputs:
      base: ${{ steps.inputs.outputs.base }}
      options: ${{ steps.inputs.outputs.options }}
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - name: Check that the policy names this repository
        run: |
          grep --quiet --fixed-strings "repository: $GITHUB_REPOSITORY," platform/signing/signing.yaml \
            || { echo "error: platform/signing/signing.yaml does not name $GITHUB_REPOSITORY"; exit 1; }
      - name: Choose one base image for all builds
        id: inputs
        run: |
          digest=$(docker buildx imagetools inspect python:3.14-slim --format '{{json .Manifest}}' | jq --exit-status --raw-output .digest)
          {
            echo "base=docker.io/library/python:3.14-slim@$digest"
            echo "options=--version ${GITHUB_REF_NAME#v} --registry ghcr.io/${GITHUB_REPOSITORY_OWNER,,} --source $GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
          } >> "$GITHUB_OUTPUT"

  arm64:
    needs: prepare
    strategy:
      matrix:
        copy: [first, second]
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 20
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
        with:
          python-version: "3.14"
      - name: Build the helper image
        run: |
          read -ra options <<< "$OPTIONS"
          .make/release images "${options[@]}" --images vault-helper
        env:
          BASE_IMAGE: ${{ needs.prepare.outputs.base }}
          OPTIONS: ${{ needs.prepare.outputs.options }}
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: arm64-${{ matrix.copy }}
          path: dist/images
          compression-level: 0
          retention-days: 7

  build:
    needs: [prepare, arm64]
    strategy:
      matrix:
        copy: [first, second]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    outputs:
      # A later job could replace an artifact, but not a job's output. Both builds must give the same value.
      manifest: ${{ steps.build.outputs.manifest }}
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
        with:
          python-version: "3.14"
      - uses: actions/setup-go@44694675825211faa026b3c33043df3e48a5fa00 # v6.0.0
        with:
          go-version: "1.27"
          cache: false
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          name: arm64-${{ matrix.copy }}
          path: ${{ runner.temp }}/arm64
      - run: make install tools ARGS=helm
      - name: Build
        id: build
        run: |
          read -ra options <<< "$OPTIONS"
          PATH="$PWD/.tools/bin:$PATH" .venv/bin/python .make/release build "${options[@]}" --join "$RUNNER_TEMP/arm64/vault-helper"
          echo "manifest=$(sha256sum dist/release/sightline.release.json)" >> "$GITHUB_OUTPUT"
          # tar keeps the hard links between the common layers of the images.
          tar -cf "$RUNNER_TEMP/dist.tar" -C dist .
        env:
          BASE_IMAGE: ${{ needs.prepare.outputs.base }}
          OPTIONS: ${{ needs.prepare.outputs.options }}
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: ${{ matrix.copy }}
          path: ${{ runner.temp }}/dist.tar
          compression-level: 0
          retention-days: 7

  check:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
        with:
          python-version: "3.14"
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          name: first
          path: ${{ runner.temp }}/first
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          name: second
          path: ${{ runner.temp }}/second
      - run: make install
      - name: Compare the builds
        run: |
          mkdir -p dist/first dist/second
          tar -xf "$RUNNER_TEMP/first/dist.tar" -C dist/first
          tar -xf "$RUNNER_TEMP/second/dist.tar" -C dist/second
          .venv/bin/sightline slsa reproduce dist/first dist/second
      - name: Install syft by its checksum, as the action for users does
        run: GITHUB_ACTION_PATH="$PWD/.github/actions/sign" PYTHON=python3 SBOM=true IMAGES=all REF="" .github/actions/sign/install
      - run: make release ARGS="sbom --out dist/first"
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: sbom
          path: dist/first/sbom
          retention-days: 7

  sign:
    needs: [build, check]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      attestations: write
      contents: read
      id-token: write
      packages: write
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
        with:
          python-version: "3.14"
      - uses: actions/setup-go@44694675825211faa026b3c33043df3e48a5fa00 # v6.0.0
        with:
          go-version: "1.27"
          cache: false
      - run: make install tools ARGS="cosign crane"
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          name: first
          path: ${{ runner.temp }}/first
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          name: sbom
          path: dist/sbom
      - name: Check that this is what was built
        run: |
          tar -xf "$RUNNER_TEMP/first/dist.tar" -C dist ./release ./images
          printenv MANIFEST | sha256sum --check --strict
        env:
          MANIFEST: ${{ needs.build.outputs.manifest }}
      - run: printenv TOKEN | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
        env:
          TOKEN: ${{ github.token }}
      - name: Push, sign, attest and verify
        run: make release ARGS=sign
      - name: List the subjects
        run: |
          manifest=dist/release/sightline.release.json
          {
            sha256sum "$manifest" | sed 's|dist/release/||'
            jq --raw-output '(.files[] | [.digest, .name]), (.images[] | split("@") | reverse) | join("  ") | ltrimstr("sha256:")' "$manifest"
          } > dist/subjects.txt
      # For `gh attestation verify`. In private repositories, GitHub offers this only with Enterprise Cloud.
      - if: ${{ !github.event.repository.private }}
        uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-checksums: dist/subjects.txt
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: signed
          path: dist/release
          retention-days: 7

  publish:
    needs: sign
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          name: signed
          path: release
      - name: Create the release
        run: |
          {
            jq --raw-output '.images[] | "- " + .' release/sightline.release.json
            echo
            echo "For the spec of a Vault cluster (amd64 and arm64):"
            echo
            jq --raw-output '.images[] | select(contains("-vault-helper@")) | split("@") | "    helper: {image: \"\(.[0])\", digest: \"\(.[1])\"}"' release/sightline.release.json
          } | tee notes.md >> "$GITHUB_STEP_SUMMARY"
          prerelease=false
          [[ $GITHUB_REF_NAME != *-* ]] || prerelease=true
          gh release create "$GITHUB_REF_NAME" release/* --repo "$GITHUB_REPOSITORY" --verify-tag --notes-file notes.md --prerelease="$prerelease"
        env:
          GH_TOKEN: ${{ github.token }}
