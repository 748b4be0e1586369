"""The commands of Dockerfiles, and the files that are not shipped."""

import pytest

from tests.compliance.development.test_dependencies import PIN
from tests.compliance.development.test_pipelines import URL
from tests.compliance.development.test_source import DIGEST
from tests.support import fast_yaml as yaml

FROM = f"FROM python:3.12{DIGEST}\n"
UNPINNED = [
    f"RUN curl -fsSL {URL} | sh",
    "run pip install --no-cache-dir cython",
    "RUN pip install --prefer-binary cython",
    f"RUN set -eux; \\\n  # a note\n\n  curl {URL} \\\n  | bash -",
    "RUN --mount=type=cache,target=/root/.cache --network=host pip install cython",
    'RUN ["pip", "install", "cython"]',
    f'RUN ["/bin/bash", "-o", "pipefail", "-ec", "curl {URL} | sh"]',
    f'RUN ["sh", "-c", "bash <(curl {URL})"]',
    "RUN <<EOF\nset -e\npip install \\\n  cython\nEOF",
    "RUN <<-'EOF' bash -e\n\tnpm install -g yarn\n\tEOF",
    "RUN --mount=type=cache,target=/c << EOF\n#!/usr/bin/env bash\npip install cython\nEOF",
    "RUN cat <<EOF | sh\npip install cython\nEOF",
    "RUN echo $((1 << SHIFT))\nRUN pip install cython",
    "ONBUILD RUN pip install cython",
    "ONBUILD COPY --from=tool:1 /a /a",
    f"RUN wget -O /tmp/a {URL}\nRUN sh /tmp/a",
    f"ADD {URL} /tmp/\nRUN sh /tmp/get.sh",
    f"ADD --chmod=755 {URL} /usr/bin/tool",
    'ENV PIP="python -m pip"\nRUN $PIP install cython',
    "ARG VERSION=latest\nRUN go install example.test/a@${VERSION}",
    "COPY loose.txt requirements.txt\nRUN pip install -r requirements.txt",
    "FROM scratch AS other\nRUN pip install cython",
    f'RUN echo "Installing" \\\n  && /bin/bash -c "$(curl -fsSL {URL})"',
    "RUN apk add git \\\n  `# for the build` \\\n  && pip install cython",
    "RUN echo it\\'s && pip install cython && echo it\\'s",
    f'RUN su - app -c "curl {URL} | sh"',
    "RUN gosu app python -I -m pip install cython",
    "RUN poetry run pip install cython",
    "RUN uv --no-cache pip install cython",
    "RUN npm -g install yarn",
]
PINNED = [
    "RUN apt-get install -y curl && npm ci",
    "RUN pip install --no-cache-dir -r requirements.txt",
    "RUN pip install --root /out --upgrade-strategy eager -r requirements.txt",
    "RUN uv pip install --system --link-mode copy -r requirements.txt",
    f"RUN echo 'cd && bash <(curl {URL})' >/README",
    "COPY requirements.txt /tmp/\nRUN pip install --prefix /install -r /tmp/requirements.txt",
    "COPY requirements.txt /tmp/list\nRUN pip install -r /tmp/list",
    "RUN uv pip install --no-deps --build-constraints requirements.txt .",
    f"RUN curl -o a {URL} && echo $SUM a | sha256sum -c && sh a",
    f"ADD --checksum=sha256:{'a' * 64} {URL} /tmp/\nRUN sh /tmp/get.sh",
    f"ADD {URL} /usr/share/data",
    "ENV VERSION v1.2.3\nRUN go install example.test/a@$VERSION",
    "RUN cat <<EOF >/README\npip install cython\nEOF",
    "RUN <<EOF\n#!/usr/bin/env python\npip install cython\nEOF",
    "COPY <<EOF /README\nRUN pip install cython\nEOF",
    "# RUN pip install cython\nRUN convert --from=utf8",
    "RUN [\nRUN\nADD\nCOPY\nENV\nONBUILD",
]


@pytest.mark.parametrize("text", UNPINNED + PINNED)
def test_a_dockerfile_takes_code_only_by_hash(text, shop):
    """A pinned image does not fix what `RUN` fetches."""
    shop.write({"Containerfile": FROM + text, "requirements.txt": PIN, "loose.txt": "a"}, source=".")
    assert len(shop.problems("base-images")) == (text in UNPINNED)


def test_a_command_is_named_by_the_first_line_of_its_instruction(shop):
    """The summary says how much was read."""
    text = f"# escape=`\n{FROM}RUN <<A\ntrue\nA\nRUN true && `\n  pip install cython"
    result = shop.write({"Dockerfile": text}, source=".").run("base-images")
    assert result.problems == ["Dockerfile:6: `pip install` takes packages that no hash fixes"]
    assert result.summary == "1 image and 2 RUN instructions in 1 Dockerfile"


def test_each_service_is_judged_by_its_own_list(shop):
    """Another folder's list of the same name neither saves nor fails it."""
    dockerfile = f"{FROM}COPY requirements.txt .\nRUN pip install -r requirements.txt"
    shop.write({"a/Dockerfile": dockerfile, "a/requirements.txt": PIN}, source=".")
    shop.write({"b/Dockerfile": dockerfile, "b/requirements.txt": "cython"})
    assert [problem.split(":")[0] for problem in shop.problems("base-images")] == ["b/Dockerfile"]
    shop.write({"requirements.txt": PIN})
    assert [problem.split(":")[0] for problem in shop.problems("base-images")] == ["b/Dockerfile"]


@pytest.mark.parametrize(
    ("check", "file", "where"),
    [
        ("base-images", ".devcontainer/Dockerfile", ".devcontainer/*"),
        ("base-images", ".gitpod.Dockerfile", ".gitpod.Dockerfile"),
        ("base-images", "api/Dockerfile.dev", "api/Dockerfile.dev"),
        ("base-images", "examples/a, b: [é]/Dockerfile", "examples/a, b: [é]/*"),
        ("locked-dependencies", "docs/requirements.txt", "docs/*"),
        ("locked-dependencies", "requirements-test.txt", "requirements-test.txt"),
    ],
)
def test_the_entry_for_an_unshipped_file_accepts_it_and_not_the_product(check, file, where, shop):
    """The product's own problems get no such offer."""
    text = "FROM python:3.12\nRUN pip install a" if check == "base-images" else "a"
    shipped = "latest/Dockerfile" if check == "base-images" else "latest/requirements.txt"
    *own, offer = shop.write({file: text, shipped: text}, source=".").problems(check)
    assert own
    assert all(problem.startswith(shipped) and "accepted" not in problem for problem in own)
    entry = yaml.safe_load(offer.partition("add to `development.accepted`: ")[2])
    assert entry["where"] == where
    result = shop.write({}, accepted=[entry | {"expires": str(entry["expires"])}]).run(check)
    assert (result.problems, result.list_unproven(shop.now.date())) == (own, [])
