"""The demo's backend: the local backend with a generated history, and the page on which visitors break the shop."""
