"""Looks up the digests of images, and keeps them in the lock file."""
