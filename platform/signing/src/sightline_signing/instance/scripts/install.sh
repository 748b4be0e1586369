#!/usr/bin/env bash
# Usage: bash install.sh GENERATION FOLDER
#
# Installs or updates the servers of a generation in kubectl's current cluster. FOLDER is that of create-keys.sh.
# Needs kubectl, and helm with `helm repo add sigstore https://sigstore.github.io/helm-charts`, or CHARTS=YOUR_MIRROR.
set -euo pipefail
[ $# -eq 2 ] || { echo "usage: bash $0 GENERATION FOLDER" >&2; exit 2; }
generation=$1 keys=$2/$1 here=$(dirname "$0") namespace=@NAMESPACE@
if [ ! -f "$keys/start" ] || [ ! -d "$here/$generation" ]; then
    echo "error: generation $generation is not in the policy, or has no keys in $2" >&2
    exit 1
fi

install() {
    helm upgrade --install "$1-$generation" "${CHARTS:-sigstore}/$2" --version "$3" --namespace "$namespace" \
        --values "$here/$generation/values/$1.yaml" "${@:4}"
}

kubectl apply -f "$here/namespace.yaml" -f "$here/$generation/volumes.yaml" -f "$here/$generation/servers.yaml"
install fulcio fulcio @FULCIO@ --set-file server.args.kms_cert_chain="$keys/fulcio.pem"
install tsa tsa @TSA@ --set-file server.args.cert_chain="$keys/tsa.pem"
# The schema of this chart requires a label that only nodes of GKE have.
install rekor rekor-tiles @REKOR@ --skip-schema-validation
kubectl apply -f "$here/ingress.yaml"
