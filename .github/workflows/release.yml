# Publishes the package, the image and the chart for a tag such as v0.4.0. It needs the secret NPM_TOKEN.
name: release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']

permissions:
  contents: read

concurrency: release

defaults:
  run:
    # With this name, a failure in a pipe fails the step.
    shell: bash

env:
  REGISTRY: ghcr.io

jobs:
  check:
    runs-on: ubuntu-latest
    outputs:
      version: ${{ steps.names.outputs.version }}
      repository: ${{ steps.names.outputs.repository }}
    steps:
      - uses: actions/checkout@v5
        with:
          # The tests compare with earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - name: Compare the tag with the versions
        id: names
        run: |
          version=${GITHUB_REF_NAME#v}
          package=$(node --print 'require("./package.json").version')
          chart=$(sed -n 's/^version: //p' helm/caudal/Chart.yaml)
          if [ "$package" != "$version" ] || [ "$chart" != "$version" ]; then
            echo "the tag is $GITHUB_REF_NAME, but the package has version $package and the chart $chart" >&2
            exit 1
          fi
          # The name of an image has no capital letters.
          repository=$(tr '[:upper:]' '[:lower:]' <<<"$GITHUB_REPOSITORY")
          printf 'version=%s\nrepository=%s\n' "$version" "$repository" >>"$GITHUB_OUTPUT"
      - run: make lint test

  image:
    needs: check
    runs-on: ubuntu-latest
    permissions:
      contents: read
      packages: write
    env:
      VERSION: ${{ needs.check.outputs.version }}
      REPOSITORY: ${{ needs.check.outputs.repository }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
      - name: Push the image
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker buildx build --platform linux/amd64,linux/arm64 --push \
            --build-arg "VERSION=$VERSION" --build-arg "REVISION=$GITHUB_SHA" \
            --tag "$REGISTRY/$REPOSITORY:$VERSION" --tag "$REGISTRY/$REPOSITORY:latest" .

  chart:
    # A chart must not name an image that does not exist.
    needs: [check, image]
    runs-on: ubuntu-latest
    permissions:
      contents: read
      packages: write
    env:
      VERSION: ${{ needs.check.outputs.version }}
      REPOSITORY: ${{ needs.check.outputs.repository }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Package the chart with the name of the image
        id: chart
        run: |
          sed -i -e "/^image:/,/^$/ s|^  registry: .*|  registry: $REGISTRY|" \
            -e "/^image:/,/^$/ s|^  repository: .*|  repository: $REPOSITORY|" helm/caudal/values.yaml
          helm package helm/caudal
      - name: Push the chart
        env:
          TOKEN: ${{ github.token }}
        run: |
          helm registry login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm push "caudal-$VERSION.tgz" "oci://$REGISTRY/${REPOSITORY%/*}/charts"

  package:
    # Last, because npm accepts a version only once.
    needs: [check, chart]
    runs-on: ubuntu-latest
    env:
      VERSION: ${{ needs.check.outputs.version }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: npm pack
      - name: Publish the package
        env:
          TOKEN: ${{ secrets.NPM_TOKEN }}
        run: |
          registry=$(npm config get registry)
          npm config set "${registry#*:}:_authToken" "$TOKEN"
          npm publish "./caudal-$VERSION.tgz"
