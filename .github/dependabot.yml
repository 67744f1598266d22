# Proposes updates. The libraries in the bundle are devDependencies, so those matter to users too.
version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    groups:
      minor:
        update-types: [minor, patch]
    ignore:
      # Its version is in several files: see docs/internals/recipes.md.
      - dependency-name: node
      # This version is slower: see docs/internals/server.md.
      - dependency-name: '@node-rs/crc32'
        versions: ['1.10.8']
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
