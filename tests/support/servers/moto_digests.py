"""moto's server, with KMS's `MessageType=DIGEST` for elliptic curves: moto itself hashes the digest once more.

https://docs.aws.amazon.com/kms/latest/APIReference/API_Sign.html. Run it with `python -P`: its folder has a `moto.py`.
"""

import base64
import json
from typing import Any

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, utils

_HASHES = {"ECDSA_SHA_256": hashes.SHA256(), "ECDSA_SHA_384": hashes.SHA384(), "ECDSA_SHA_512": hashes.SHA512()}


def main() -> None:
    """Serve, with the arguments of `moto.server`."""
    from moto import server
    from moto.kms.exceptions import ValidationException
    from moto.kms.responses import KmsResponse

    sign_message = KmsResponse.sign

    def sign(self: Any) -> Any:
        # moto checks the key and the algorithm.
        answer, asked = sign_message(self), json.loads(self.body)
        if asked.get("MessageType") == "DIGEST" and asked["SigningAlgorithm"] in _HASHES:
            digest, algorithm = base64.b64decode(asked["Message"]), _HASHES[asked["SigningAlgorithm"]]
            if len(digest) != algorithm.digest_size:
                raise ValidationException(f"Digest is invalid length for algorithm {asked['SigningAlgorithm']}.")
            key = self.kms_backend.describe_key(asked["KeyId"]).private_key.private_key
            answer.result["Signature"] = key.sign(digest, ec.ECDSA(utils.Prehashed(algorithm)))
        return answer

    setattr(KmsResponse, "sign", sign)  # noqa: B010 - mypy refuses the assignment of a method
    server.main()


if __name__ == "__main__":
    main()
