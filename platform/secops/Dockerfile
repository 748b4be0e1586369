# The detector, for the key `secops` of an EKS spec: make images ARGS=secops
#
# BASE_IMAGE can be any Debian-like image with Python 3.14+ and its venv module.
ARG BASE_IMAGE=python:3.14-slim

FROM ${BASE_IMAGE} AS build
# .docker/ca-bundle.crt is an optional CA certificate of a private mirror; COPY needs at least one existing file: LICENSE.
# BuildKit fails if the folder of a pattern is missing, so the folder is a pattern, too.
COPY LICENSE .docke[r]/ca-bundle.cr[t] /build/ca/
COPY LICENSE pyproject.toml requirements.lock /build/
WORKDIR /build
# uv's installer metadata has a timestamp, which would make every build different.
ENV UV_NO_INSTALLER_METADATA=1
# Reproducible bytecode: no timestamps, and one process, as the output of uv's workers depends on what they compiled before.
ENV COMPILE="python3 -m compileall -q --invalidation-mode checked-hash"
# Dependencies first, for the build cache, in the versions of the lock file; uv itself is checked by its hash.
RUN if [ -f ca/ca-bundle.crt ]; then export PIP_CERT=/build/ca/ca-bundle.crt SSL_CERT_FILE=/build/ca/ca-bundle.crt; fi \
    && python3 -m venv --without-pip /opt/venv && python3 -m venv tools \
    && awk '/^uv==/ {keep = 1; print; next} /^[^ ]/ {keep = 0} keep' requirements.lock > tools.txt \
    && tools/bin/pip install --quiet --require-hashes --requirement tools.txt \
    && tools/bin/uv pip install --quiet --python /opt/venv/bin/python --require-hashes --constraint requirements.lock \
         --requirement pyproject.toml --extra secops \
    && $COMPILE /opt/venv/lib
COPY README.md /build/
COPY dashboards /build/dashboards
COPY platform /build/platform
COPY services /build/services
COPY slo /build/slo
COPY synthetics /build/synthetics
# The build context has no `.git`. Without this argument, the version is the fallback in pyproject.toml.
ARG VERSION
RUN if [ -f ca/ca-bundle.crt ]; then export SSL_CERT_FILE=/build/ca/ca-bundle.crt; fi \
    && SETUPTOOLS_SCM_PRETEND_VERSION=${VERSION} tools/bin/uv pip install --quiet --python /opt/venv/bin/python \
         --no-deps --build-constraints requirements.lock . \
    && $COMPILE /opt/venv/lib/python3*/site-packages/sightline_*

FROM ${BASE_IMAGE}
# Python's image has no bytecode of the standard library, and none can be saved to a read-only root.
RUN python3 -m compileall -q -x '/(site-packages|tests?)/' "$(python3 -c 'import sysconfig; print(sysconfig.get_path("stdlib"))')"
COPY --from=build /opt/venv /opt/venv
# SIGHTLINE_DEBUG prints the traceback of a crash to the log; a file would be lost with the pod.
ENV PATH=/opt/venv/bin:$PATH \
    PYTHONUNBUFFERED=1 \
    SIGHTLINE_DEBUG=1
# Numeric IDs, so that Kubernetes can verify runAsNonRoot.
USER 65532:65532
# Fails the build if the detector needs a package that is not installed.
RUN python3 -c 'import sightline_secops.events.inputs.s3, sightline_secops.runtime.delivery, sightline_secops.runtime.pipeline'
ARG VERSION
LABEL org.opencontainers.image.title="Sightline detector" \
      org.opencontainers.image.description="Finds incidents in the audit logs of AWS, Kubernetes and Vault" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}"
ENTRYPOINT ["sightline"]
CMD ["secops", "--help"]
