# Hone with its own Java runtime.
#   docker build -t hone .
#   docker run -it --user "$(id -u):$(id -g)" -v "$PWD:/runs" -v hone:/home/hone hone quickstart
# For NVIDIA GPUs: docker build --build-arg OPTIONS=-Pcuda -t hone:cuda . and docker run --gpus all …

# libtorch is not built for Linux on arm64, so Apple machines must build and run the image for x86-64.
# hadolint ignore=DL3029
FROM --platform=linux/amd64 eclipse-temurin:25-jdk-noble AS build
ARG OPTIONS=""
# The compiler of the native kernels.
# hadolint ignore=DL3008
RUN apt-get update \
    && apt-get install -y --no-install-recommends gcc libc6-dev \
    && rm -rf /var/lib/apt/lists/*
COPY . /hone
WORKDIR /hone
# hadolint ignore=SC2086
RUN ./mvnw -B -ntp -Pdist -Dquickly -pl :hone-dist -am ${OPTIONS} package \
    && mkdir /archive \
    && tar -xzf packaging/dist/target/hone-*.tar.gz -C /archive --strip-components=1

# hadolint ignore=DL3029
FROM --platform=linux/amd64 debian:12-slim
# A mounted folder keeps its owner, so any user must be able to run the image.
RUN useradd --create-home --uid 1000 hone \
    && mkdir /runs \
    && chmod 1777 /home/hone /runs
COPY --from=build /archive /opt/hone
RUN ln -s /opt/hone/hone /usr/local/bin/hone
ENV HOME=/home/hone \
    LANG=C.UTF-8 \
    NVIDIA_VISIBLE_DEVICES=all \
    NVIDIA_DRIVER_CAPABILITIES=compute,utility
USER hone
# Models from the hub and unpacked natives are in the home folder, results in /runs.
VOLUME ["/home/hone", "/runs"]
WORKDIR /runs
ENTRYPOINT ["hone"]
CMD ["help"]
