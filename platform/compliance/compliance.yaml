# Sightline's own source code. tests/compliance/development/test_own_source.py runs the checks with this file.
# For signed evidence, run these commands in this folder:
#   openssl genpkey -algorithm ed25519 -out compliance.key
#   openssl pkey -in compliance.key -pubout -out compliance.key.pub
#   sightline compliance run
version: sightline/compliance/v1
system: sightline
keys:
  - {public: compliance.key.pub, private: compliance.key}
development:
  source: ../..
  accepted:
    - &base-image
      check: base-images
      where: platform/*/Dockerfile
      reason: >-
        The default of BASE_IMAGE is a tag, so that a local build gets Debian's fixes.
        A release resolves the tag once, and gives that digest to all of its builds.
      expires: 2027-12-31
    - {<<: *base-image, where: services/Dockerfile}
    - {<<: *base-image, where: synthetics/Dockerfile}
    - check: base-images
      where: tests/*Dockerfile
      reason: These images are not shipped. The tests choose their base image.
      expires: 2027-12-31
    - check: pinned-actions
      where: .github/actions/setup/action.yml
      reason: >-
        The action installs Sightline in a user's workflow, with the extras that the user names. pip cannot combine
        the lock's hashes with a package from a folder, so the dependencies are those that pyproject.toml allows.
      expires: 2027-12-31
