# Sightline's own source code. tests/compliance/development/test_own_source.py runs the checks with this file.
# For signed evidence, run these commands in this folder:
#   openssl genpkey -algorithm ed25519 -out compliance.key
#   openssl pkey -in compliance.key -pubout -out compliance.key.pub
#   sightline compliance run
version: sightline/compliance/v1
system: sightline
keys:
  - {public: compliance.key.pub, private: compliance.key}
# The other checks that need only the source code. Each is an accepted risk, so none of its controls is proven.
checks:
  code-owners:
    not_applicable: The repository has no CODEOWNERS, so no review by an owner is enforced.
  dependency-updates:
    not_applicable: No bot proposes updates. `make lock` updates the lock; a weekly job tests the newest versions.
  security-policy:
    not_applicable: There is no SECURITY.md, because the project has no address for reports of vulnerabilities.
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
        The action installs Sightline in a user's workflow as `pip install` does, with the extras that the user names.
        Its dependencies are the newest that pyproject.toml allows, and no hash fixes them.
      expires: 2027-12-31
    - check: locked-dependencies
      where: pyproject.toml
      reason: >-
        The dependency group `baselines` is not locked, because its Numba would hold NumPy back for everything else.
        Only a developer's benchmark uses it, and no release contains it.
      expires: 2027-12-31
