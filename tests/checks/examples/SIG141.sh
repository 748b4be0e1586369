# The signed manifest of this release lists ../shop.whl.
sightline verify release with-a-path
