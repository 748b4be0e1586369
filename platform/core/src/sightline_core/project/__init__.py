"""The file `sightline.yaml`. It is read here, because the commands of every area take their defaults from it."""
