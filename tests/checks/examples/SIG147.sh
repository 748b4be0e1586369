touch shop-1.2.0/extra.whl
sightline verify release shop-1.2.0 --version 1.2.0
