apiVersion: v1
kind: ConfigMap
metadata: {name: vault-servers, namespace: vault}
data:
  vault.hcl: |
    listener "tcp" {
      address         = "[::]:8200"
      tls_cert_file   = "/vault/tls/tls.crt"
      tls_key_file    = "/vault/tls/tls.key"
      tls_min_version = "tls13"
    }
    storage "raft" {
      path = "/vault/data"
      retry_join {
        leader_api_addr       = "https://vault-1.vault-internal:8200"
        leader_ca_cert_file   = "/vault/tls/ca.crt"
        leader_tls_servername = "vault-1.vault-internal"
      }
      retry_join {
        leader_api_addr       = "https://vault-2.vault-internal:8200"
        leader_ca_cert_file   = "/vault/tls/ca.crt"
        leader_tls_servername = "vault-2.vault-internal"
      }
    }
    seal "awskms" {
      kms_key_id = "alias/vault-hub-seal"
    }
    telemetry {
      prometheus_retention_time = "24h"
    }
    api_addr      = "https://vault-0.vault-internal:8200"
    cluster_addr  = "https://vault-0.vault-internal:8201"
    disable_mlock = true
    enable_unauthenticated_access = ["generate-root"]
