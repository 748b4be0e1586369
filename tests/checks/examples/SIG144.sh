sed 's/min_version: .*/min_version: 1.2.0/' signing.yaml > newer.yaml
sightline verify release shop-1.1.0 --policy newer.yaml
