# A stand-in for HashiCorp's image, for machines that cannot pull it. The context is a folder with the program `vault`.
#
# Like the original, it has BusyBox, CA certificates and the user 100:1000; it has no entrypoint script, which the chart
# does not use. CAPABILITIES=cap_ipc_lock=+ep gives the program the file capability that it has in the image of 2.0.1
# (hashicorp/vault#31977).
ARG BASE_IMAGE
FROM ${BASE_IMAGE} AS files
RUN apt-get update && apt-get install --yes --no-install-recommends busybox ca-certificates libcap2-bin
WORKDIR /image
# A Vault that was built with cgo needs the same libraries as BusyBox.
RUN mkdir -p bin etc/ssl/certs home/vault && mkdir -m 1777 tmp \
    && cp /bin/busybox bin/ && for name in $(busybox --list | grep -vx busybox); do ln -s busybox "bin/$name"; done \
    && cp --parents --dereference $(ldd /bin/busybox | grep -o '/[^ ]*') . \
    && cp /etc/ssl/certs/ca-certificates.crt etc/ssl/certs/ \
    && printf 'root:x:0:0::/:/bin/sh\nvault:x:100:1000::/home/vault:/bin/false\n' > etc/passwd \
    && printf 'root:x:0:\nvault:x:1000:\n' > etc/group
COPY vault bin/vault
ARG CAPABILITIES=""
RUN [ -z "$CAPABILITIES" ] || setcap "$CAPABILITIES" bin/vault

FROM scratch
COPY --from=files /image /
ENV PATH=/bin
USER 100:1000
CMD ["vault"]
