# docker build -t clusterras:local .    See docs/guides/containers.md.
ARG SDK_IMAGE=mcr.microsoft.com/dotnet/sdk:11.0
ARG BASE_IMAGE=mcr.microsoft.com/dotnet/runtime-deps:11.0

FROM $SDK_IMAGE AS build
RUN apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev libsqlite3-dev npm
WORKDIR /src
COPY . .
RUN ./x install --prefix /out

FROM $BASE_IMAGE
# For the Helm chart: insmod loads prebuilt modules.
RUN apt-get update && apt-get install -y --no-install-recommends kmod && rm -rf /var/lib/apt/lists/*
COPY --from=build /out/bin/ /usr/bin/
COPY --from=build /out/libexec/clusterras/agent/ /usr/libexec/clusterras/agent/
VOLUME /var/lib/clusterras
EXPOSE 7400/tcp 7400/udp
ENTRYPOINT ["rasd"]
