"""The storefront service: the shop's pages and JSON API."""
