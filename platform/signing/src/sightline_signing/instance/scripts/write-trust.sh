#!/usr/bin/env bash
# Usage: bash write-trust.sh GENERATION FOLDER FILE
#
# Writes the trust file for `sigstore:` of the policy. Signers use GENERATION; verifiers trust each generation in FOLDER.
# A time in FOLDER/N/end, such as 2027-03-01T12:00:00Z, ends the trust in what N signs after it. Needs cosign 3.
set -euo pipefail
[ $# -eq 3 ] || { echo "usage: bash $0 GENERATION FOLDER FILE" >&2; exit 2; }
signing=$1 domain=@DOMAIN@ namespace=@NAMESPACE@
if [ ! -f "$2/$signing/start" ] || [ -e "$2/$signing/end" ]; then
    echo "error: generation $signing has no keys in $2, or has ended" >&2
    exit 1
fi
new=$(mktemp -d)
trap 'rm -rf "$new"' EXIT

(
    cd "$2"
    trusted=()
    for start in */start; do
        n=${start%/start}
        valid=start-time=$(cat "$start")
        [ ! -e "$n/end" ] || valid+=,end-time=$(cat "$n/end")
        trusted+=(
            "--fulcio=url=https://fulcio-$n.$domain,certificate-chain=$n/fulcio.pem,$valid"
            "--tsa=url=https://tsa-$n.$domain/api/v1/timestamp,certificate-chain=$n/tsa.pem,$valid"
            "--rekor=url=https://rekor-$n.$domain,origin=rekor-$n.$domain,public-key=$n/rekor.pub,$valid"
            "--ctfe=url=http://ctlog-$n.$namespace.svc,public-key=$n/ctlog.pub,$valid"
        )
    done
    cosign trusted-root create "${trusted[@]}" --out "$new/root.json"
    service=start-time=$(cat "$signing/start"),operator=$domain
    cosign signing-config create --out "$new/signing.json" \
        "--fulcio=url=https://fulcio-$signing.$domain,api-version=1,$service" \
        "--tsa=url=https://tsa-$signing.$domain/api/v1/timestamp,api-version=1,$service" --tsa-config=ANY \
        "--rekor=url=https://rekor-$signing.$domain,api-version=2,$service" --rekor-config=ANY
)
sightline signing trust --trusted-root "$new/root.json" --signing-config "$new/signing.json" --out "$3"
