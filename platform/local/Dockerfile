# The local backend with its console: docker build -f platform/local/Dockerfile .
ARG BASE_IMAGE=python:3.14-slim

FROM ${BASE_IMAGE} AS build
# BuildKit fails if the folder of a pattern is missing, so the folder is a pattern, too.
COPY LICENSE .docke[r]/ca-bundle.cr[t] /build/ca/
COPY LICENSE README.md pyproject.toml requirements.lock /build/
WORKDIR /build
# uv's installer metadata has a timestamp, which would make every build different.
ENV UV_NO_INSTALLER_METADATA=1
RUN if [ -f ca/ca-bundle.crt ]; then export PIP_CERT=/build/ca/ca-bundle.crt SSL_CERT_FILE=/build/ca/ca-bundle.crt; fi \
    && python3 -m venv --without-pip /opt/venv && python3 -m venv tools \
    && awk '/^uv==/ {keep = 1; print; next} /^[^ ]/ {keep = 0} keep' requirements.lock > tools.txt \
    && tools/bin/pip install --quiet --require-hashes --requirement tools.txt \
    && tools/bin/uv pip install --quiet --python /opt/venv/bin/python --require-hashes --constraint requirements.lock \
         --requirement pyproject.toml --extra local
COPY dashboards /build/dashboards
COPY platform /build/platform
COPY services /build/services
COPY slo /build/slo
COPY synthetics /build/synthetics
ARG VERSION
RUN if [ -f ca/ca-bundle.crt ]; then export SSL_CERT_FILE=/build/ca/ca-bundle.crt; fi \
    && SETUPTOOLS_SCM_PRETEND_VERSION=${VERSION} tools/bin/uv pip install --quiet --python /opt/venv/bin/python --no-deps \
         --build-constraints requirements.lock .

FROM ${BASE_IMAGE}
# useradd writes this date to /etc/shadow, in place of today's.
ARG SOURCE_DATE_EPOCH
RUN useradd --system --uid 10001 --create-home sightline && mkdir -p /data /var/log/sightline && chown sightline /data /var/log/sightline
COPY --from=build /opt/venv /opt/venv
ENV PATH=/opt/venv/bin:$PATH PYTHONUNBUFFERED=1
USER sightline
VOLUME /data
EXPOSE 4280 8126 4317 4318 8125/udp
# A plain socket: importing an HTTP client would take ten times as long, on every check.
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s --retries=3 \
    CMD ["python", "-ISc", "import socket,sys;s=socket.create_connection(('127.0.0.1',4280),2);s.sendall(b'GET /healthz HTTP/1.0\\r\\nHost: 127.0.0.1\\r\\n\\r\\n');sys.exit(b' 200 ' not in s.recv(32))"]
ENTRYPOINT ["sightline", "local", "serve", "--data", "/data", "--host", "0.0.0.0"]
