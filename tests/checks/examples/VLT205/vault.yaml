# The token of `--reviewer prod=FILE` expires in an hour.
reviewers:
  prod: eyJhbGciOiJub25lIn0.eyJzdWIiOiJzeXN0ZW06c2VydmljZWFjY291bnQ6dmF1bHQ6dmF1bHQtcmV2aWV3ZXIiLCJleHAiOjE4MDAwMDM2MDB9.x
