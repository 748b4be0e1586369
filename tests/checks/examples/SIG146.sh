cp shop-1.1.0/shop.whl* shop-1.2.0
sightline verify release shop-1.2.0 --version 1.2.0
