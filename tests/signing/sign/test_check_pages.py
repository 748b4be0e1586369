"""The examples on the pages of the codes for refusals to sign are right."""

import shutil

import pytest

from tests.signing.sign.tokens import make_github_token
from tests.support.check_pages import EXAMPLES, good, hold_answer


@pytest.mark.parametrize("code", ["SIG060", "SIG061", "SIG062"])
def test_the_examples_give_what_the_page_says(user, stub, code):
    """The job is release.yml of acme/shop on main, and the stand-in for cosign writes a bundle without content."""
    write = 'for each; do case $each in --bundle=*) echo {} > "${each#*=}"; esac; done'
    stub.write_text(f'#!/bin/sh\necho "GitVersion: v3.1.1"\n{write}\n')
    user.export(SIGSTORE_ID_TOKEN=make_github_token())
    shutil.copy(EXAMPLES / f"{code}.yaml", "signing.yaml")
    said = user.run("sign", "blob", user.write("shop.tar.gz"), code=1).err
    assert said.startswith(f"error[{code}]")
    hold_answer(code, said.rpartition("\n\n")[0] or said)
    ((_, _, text),) = good(code)
    user.write("signing.yaml", text)
    user.run("sign", "blob", "shop.tar.gz", "--dry-run")
