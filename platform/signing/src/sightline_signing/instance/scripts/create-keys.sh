#!/usr/bin/env bash
# Usage: bash create-keys.sh GENERATION FOLDER
#
# Certifies the KMS keys of a generation, and creates the keys of its logs as Secrets in kubectl's current cluster.
# Writes the public parts to FOLDER/GENERATION: commit them. Needs aws (as a key administrator), kubectl and OpenSSL 3.
#
# No private key is written to a disk or is an argument. Each root key signs one certificate and is then forgotten:
# certificates are not renewed, but replaced with the next generation.
set -euo pipefail
[ $# -eq 2 ] || { echo "usage: bash $0 GENERATION FOLDER" >&2; exit 2; }
generation=$1 out=$2/$1 domain=@DOMAIN@ region=@REGION@ namespace=@NAMESPACE@
if [ -e "$out" ]; then
    echo "error: $out exists; the keys of a generation never change, so add the next one" >&2
    exit 1
fi
new=$(mktemp -d)
trap 'rm -rf "$new"' EXIT

create_key() { openssl ecparam -name prime256v1 -genkey -noout; }

# Writes the chain of a server: its certificate with these extensions, then its root.
certify() {
    local name=$1-$generation key root public certificate
    public=$(aws kms get-public-key --region "$region" --key-id "alias/sigstore-$name" --query PublicKey --output text |
        openssl base64 -d -A | openssl pkey -pubin -inform DER)
    key=$(create_key)
    root=$(openssl x509 -new -days 3650 -subj "/O=${domain:0:64}/CN=$name root" -key <(echo "$key") \
        -extfile <(printf '%s\n' basicConstraints=critical,CA:true keyUsage=critical,keyCertSign,cRLSign \
            subjectKeyIdentifier=hash))
    certificate=$(openssl x509 -new -days 3649 -subj "/O=${domain:0:64}/CN=$name" -force_pubkey <(echo "$public") \
        -CA <(echo "$root") -CAkey <(echo "$key") -set_serial "0x1$(openssl rand -hex 16)" \
        -extfile <(printf '%s\n' "${@:2}" subjectKeyIdentifier=hash authorityKeyIdentifier=keyid))
    printf '%s\n' "$certificate" "$root" >"$new/$1.pem"
}

# Stores the key on standard input for a log, with further options of kubectl, and writes its public key.
store() {
    local key
    key=$(cat)
    echo "$key" | openssl pkey -pubout -out "$new/$1.pub"
    echo "$key" | kubectl --namespace "$namespace" create secret generic "sigstore-$1-$generation" \
        --from-file=key.pem=/dev/stdin "${@:2}"
}

date -u +%Y-%m-%dT%H:%M:%SZ >"$new/start"
certify fulcio basicConstraints=critical,CA:true,pathlen:0 keyUsage=critical,keyCertSign,cRLSign \
    extendedKeyUsage=codeSigning
certify tsa basicConstraints=critical,CA:false keyUsage=critical,digitalSignature extendedKeyUsage=critical,timeStamping
openssl genpkey -algorithm ed25519 | store rekor
create_key | store ctlog --from-file=roots.pem="$new/fulcio.pem"
mkdir -p "$out"
cp "$new"/* "$out"
echo "wrote $out"
