rm shop-1.2.0/shop.release.json
sightline verify release shop-1.2.0 --version 1.2.0
