# The image of all six services: docker build --build-arg SERVICE=orders -f services/Dockerfile .
#
# BASE_IMAGE can be any Debian-like image with Python 3.14+ and its venv module.
ARG BASE_IMAGE=python:3.14-slim

FROM ${BASE_IMAGE} AS build
# .docker/ca-bundle.crt is an optional CA certificate of a private mirror; COPY needs at least one existing file: LICENSE.
# BuildKit fails if the folder of a pattern is missing, so the folder is a pattern, too.
COPY LICENSE .docke[r]/ca-bundle.cr[t] /build/ca/
COPY LICENSE README.md pyproject.toml requirements.lock /build/
WORKDIR /build
# uv's installer metadata has a timestamp, which would make every build different.
ENV UV_NO_INSTALLER_METADATA=1
ARG EXTRAS="otel ddtrace postgres"
# Dependencies first, for the build cache, in the versions of the lock file; uv itself is checked by its hash.
RUN if [ -f ca/ca-bundle.crt ]; then export PIP_CERT=/build/ca/ca-bundle.crt SSL_CERT_FILE=/build/ca/ca-bundle.crt; fi \
    && python3 -m venv --without-pip /opt/venv && python3 -m venv tools \
    && awk '/^uv==/ {keep = 1; print; next} /^[^ ]/ {keep = 0} keep' requirements.lock > tools.txt \
    && tools/bin/pip install --quiet --require-hashes --requirement tools.txt \
    && tools/bin/uv pip install --quiet --python /opt/venv/bin/python --require-hashes --constraint requirements.lock \
         --requirement pyproject.toml $(printf ' --extra %s' ${EXTRAS})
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
RUN useradd --system --uid 10001 --create-home sightline && mkdir -p /data /var/log/sightline && chown sightline /data /var/log/sightline
COPY --from=build /opt/venv /opt/venv
# Last, so that all services share their layers.
ARG SERVICE
ENV PATH=/opt/venv/bin:$PATH \
    PYTHONUNBUFFERED=1 \
    SIGHTLINE_SERVICE=${SERVICE} \
    SIGHTLINE_HOST=0.0.0.0 \
    SIGHTLINE_DATA=/data
USER sightline
VOLUME /data
# A plain socket: importing an HTTP client would take ten times as long, on every check.
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s --retries=3 \
    CMD ["python", "-ISc", "import socket,os,sys;s=socket.create_connection(('127.0.0.1',int(os.environ['SIGHTLINE_PORT'])),2);s.sendall(b'GET /readyz HTTP/1.0\\r\\nHost: 127.0.0.1\\r\\n\\r\\n');sys.exit(b' 200 ' not in s.recv(32))"]
CMD ["sh", "-c", "exec python -m sightline_${SIGHTLINE_SERVICE}"]
