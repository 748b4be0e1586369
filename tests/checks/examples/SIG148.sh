sightline verify release with-images --skip-images
