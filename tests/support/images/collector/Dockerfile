# The context is a folder with the program that main.go builds.
FROM scratch
COPY otelcol /otelcol
ENTRYPOINT ["/otelcol"]
