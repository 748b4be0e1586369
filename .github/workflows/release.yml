name: release
# Publishes the images of a version tag as ghcr.io/OWNER/sightline-NAME:VERSION. The job's summary has their digests.
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+*"]
permissions: {}
concurrency:
  group: release-${{ github.ref }}
env:
  REGISTRY: ghcr.io
  # Named, so that a failed pull fails the release instead of changing its base.
  BASE_IMAGE: python:3.11-slim
defaults:
  run:
    # Unlike the default, this fails if any command of a pipe fails.
    shell: bash
jobs:
  helper:
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - run: printenv TOKEN | docker login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin
        env:
          TOKEN: ${{ github.token }}
      - name: Push the helper image for one architecture
        run: |
          export VERSION="${GITHUB_REF_NAME#v}"
          .make/images vault-helper --registry "$REGISTRY/${GITHUB_REPOSITORY_OWNER,,}" --tag "$VERSION-$ARCHITECTURE" \
            --platform "linux/$ARCHITECTURE" --source "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --push
        env:
          ARCHITECTURE: ${{ matrix.architecture }}
  publish:
    needs: helper
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - run: printenv TOKEN | docker login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin
        env:
          TOKEN: ${{ github.token }}
      - name: Push the other images
        run: |
          export VERSION="${GITHUB_REF_NAME#v}"
          .make/images backend journeys storefront catalog cart orders payments fulfilment \
            --registry "$REGISTRY/${GITHUB_REPOSITORY_OWNER,,}" --source "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --push \
            | sed 's/^/- /' >> "$GITHUB_STEP_SUMMARY"
      - name: Push the helper image for both architectures
        run: |
          image="$REGISTRY/${GITHUB_REPOSITORY_OWNER,,}/sightline-vault-helper"
          tagged="$image:${GITHUB_REF_NAME#v}"
          docker buildx imagetools create --tag "$tagged" "$tagged-amd64" "$tagged-arm64"
          digest=$(docker buildx imagetools inspect "$tagged" --format '{{json .Manifest}}' | jq --exit-status --raw-output .digest)
          {
            echo "- $tagged@$digest"
            echo
            echo "For the spec of a Vault cluster (amd64 and arm64): \`helper: {image: \"$image\", digest: \"$digest\"}\`"
          } >> "$GITHUB_STEP_SUMMARY"
