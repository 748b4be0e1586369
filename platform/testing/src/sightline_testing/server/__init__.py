"""The process of the backend, which answers the requests of `connection`."""
