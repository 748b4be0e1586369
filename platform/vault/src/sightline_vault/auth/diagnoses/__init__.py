"""The rules that find the reasons for a denied login or request, one module for each topic.

The codes are in the order in which Vault and the API server check a login, so the first reason is the cause.
"""
