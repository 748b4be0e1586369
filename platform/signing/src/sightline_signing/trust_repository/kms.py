"""Opens a key of AWS KMS as a signer of securesystemslib, with errors that say what to do."""

from collections.abc import Iterator
from contextlib import contextmanager

import boto3  # type: ignore[import-untyped]  # boto3 ships none
from botocore.exceptions import BotoCoreError, ClientError  # type: ignore[import-untyped]  # botocore ships none
from securesystemslib.signer import AWSSigner, Signature, Signer  # type: ignore[attr-defined]  # no __all__

from sightline_core.errors import SightlineError


class _Signer(AWSSigner):
    def sign(self, payload: bytes) -> Signature:
        with _explained(self.aws_key_id):
            return super().sign(payload)


def open_key(name: str, region: str) -> Signer:
    """Return the signer for the key `alias/NAME`.

    Raises:
        SightlineError: KMS refuses, or cannot be reached. The signer raises it too.
    """
    alias = f"alias/{name}"
    with _explained(alias):
        # securesystemslib takes its clients from the default session.
        boto3.setup_default_session(region_name=region)
        _, public = AWSSigner.import_(alias)
        return _Signer(alias, public)


@contextmanager
def _explained(alias: str) -> Iterator[None]:
    try:
        yield
    except (BotoCoreError, ClientError) as error:
        fix = "deploy the instance's template, and use a role of KeyAdministrators, or with --renew TufPublisher"
        raise SightlineError("cannot use the key in KMS", where=alias, why=str(error), help=fix) from error
