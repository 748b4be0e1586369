# The image of `sightline journeys`: docker build -f synthetics/Dockerfile -t localhost/sightline-journeys .
#
# BASE_IMAGE can be any Debian image with Python 3.14+ and its venv module.
ARG BASE_IMAGE=python:3.14-slim

FROM ${BASE_IMAGE} AS build
# .docker/ca-bundle.crt is an optional CA certificate of a private mirror; COPY needs at least one existing file: LICENSE.
# BuildKit fails if the folder of a pattern is missing, so the folder is a pattern, too.
COPY LICENSE .docke[r]/ca-bundle.cr[t] /build/ca/
COPY LICENSE README.md pyproject.toml requirements.lock /build/
WORKDIR /build
# uv's installer metadata has a timestamp, which would make every build different.
ENV UV_NO_INSTALLER_METADATA=1
# Dependencies first, for the build cache, in the versions of the lock file; uv itself is checked by its hash.
RUN if [ -f ca/ca-bundle.crt ]; then export PIP_CERT=/build/ca/ca-bundle.crt SSL_CERT_FILE=/build/ca/ca-bundle.crt; fi \
    && python3 -m venv --without-pip /opt/venv && python3 -m venv tools \
    && awk '/^uv==/ {keep = 1; print; next} /^[^ ]/ {keep = 0} keep' requirements.lock > tools.txt \
    && tools/bin/pip install --quiet --require-hashes --requirement tools.txt \
    && tools/bin/uv pip install --quiet --python /opt/venv/bin/python --require-hashes --constraint requirements.lock \
         --requirement pyproject.toml --extra browser --extra otel --extra ddtrace --extra postgres
COPY dashboards /build/dashboards
COPY platform /build/platform
COPY services /build/services
COPY slo /build/slo
COPY synthetics /build/synthetics
# The build context has no `.git`. Without this argument, the version is the fallback in pyproject.toml.
ARG VERSION
RUN if [ -f ca/ca-bundle.crt ]; then export SSL_CERT_FILE=/build/ca/ca-bundle.crt; fi \
    && SETUPTOOLS_SCM_PRETEND_VERSION=${VERSION} tools/bin/uv pip install --quiet --python /opt/venv/bin/python --no-deps \
         --build-constraints requirements.lock .

FROM ${BASE_IMAGE}
# useradd writes this date to /etc/shadow, in place of today's.
ARG SOURCE_DATE_EPOCH
# The headless shell takes a third of the CPU of the full Chromium. tini reaps the children of killed browsers.
# The logs and caches that are removed differ in every build.
RUN apt-get update \
    && apt-get install --yes --no-install-recommends ca-certificates chromium-headless-shell fonts-liberation tini tzdata \
    && rm -rf /var/lib/apt/lists/* /var/log/apt/* /var/log/*.log /var/cache/apt/*.bin /var/cache/fontconfig/* /var/cache/ldconfig/* \
    && useradd --system --uid 10001 --create-home sightline && mkdir /journeys /state && chown sightline /state
COPY --from=build /opt/venv /opt/venv
ENV PATH=/opt/venv/bin:$PATH \
    PYTHONUNBUFFERED=1 \
    SIGHTLINE_CHROMIUM=/usr/bin/chromium-headless-shell \
    SIGHTLINE_JOURNEYS=/journeys \
    SIGHTLINE_JOURNEYS_STATE=/state
# A numeric ID, so that Kubernetes can verify runAsNonRoot.
USER 10001
VOLUME /state
ENTRYPOINT ["tini", "--", "sightline", "journeys"]
CMD ["serve"]
