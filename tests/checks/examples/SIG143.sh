sightline verify release shop-1.1.0 --version 1.2.0
