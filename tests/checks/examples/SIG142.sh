sightline verify release tool-1.2.0 --name shop
