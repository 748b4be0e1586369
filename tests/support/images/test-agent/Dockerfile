# Datadog's test agent, for machines that cannot pull its image. The context is a folder with its installed packages.
ARG BASE_IMAGE
FROM ${BASE_IMAGE}
COPY . /opt/agent
ENV PYTHONPATH=/opt/agent
CMD ["python3", "-c", "from ddapm_test_agent.agent import main; main()"]
