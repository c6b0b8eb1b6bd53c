# Builds an image with the server and the command line from the sources. See docs/how-to/run-in-a-container.md.

# Needs a JDK 25 and Maven 3.10, or newer ones.
ARG BUILD_IMAGE=docker.io/library/maven:3.10-eclipse-temurin-25
# Needs Java 25 or newer, glibc, useradd, and either curl or apt-get.
ARG BASE_IMAGE=docker.io/library/eclipse-temurin:25-jre-noble

# The jars are the same for all platforms, so this stage never needs emulation.
FROM --platform=$BUILDPLATFORM $BUILD_IMAGE AS build
WORKDIR /src
COPY . .
RUN --mount=type=cache,target=/root/.m2,sharing=locked \
    mvn -B -ntp -T 4 -Dmaven.test.skip=true -pl :mq-server -am package && \
    mvn -B -ntp -Dmaven.test.skip=true -pl :mq-dist dependency:unpack@payara-licenses
RUN sh packaging/container/assemble /opt/mq

FROM $BASE_IMAGE
RUN command -v curl || { apt-get update && apt-get install -y --no-install-recommends curl && rm -rf /var/lib/apt/lists/*; }
# OpenShift runs the image as an arbitrary user in group 0.
RUN groupadd --gid 10001 mq && \
    useradd --uid 10001 --gid mq --home-dir /var/lib/mq --no-create-home --no-log-init mq && \
    install -d -o mq -g 0 -m 775 /var/lib/mq && \
    ln -s /opt/mq/bin/mq /usr/local/bin/mq
COPY --from=build /opt/mq /opt/mq

ENV LANG=C.UTF-8
# A published port does not reach the container's loopback interface.
ENV MQ_ADDR=0.0.0.0:50051
ENV MQ_HTTP_ADDR=0.0.0.0:8080
ENV MQ_DATA_DIR=/var/lib/mq/data

# Kubernetes can verify runAsNonRoot only for a numeric user.
USER 10001:10001
WORKDIR /var/lib/mq
VOLUME /var/lib/mq
EXPOSE 8080 50051
HEALTHCHECK --interval=5s --timeout=10s --start-period=5m CMD ["/opt/mq/bin/ready"]
ENTRYPOINT ["/opt/mq/bin/entrypoint"]
