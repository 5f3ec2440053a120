# Build Starling's server and client images from the root of the repository:
#   docker build -f deploy/Dockerfile --target server -t starling/server .
#   docker build -f deploy/Dockerfile --target client -t starling/client .
#   docker build -f deploy/Dockerfile --target server-python -t starling/server-python .
# Set the build argument StarlingDevice to cpu (the default), or to cuda for NVIDIA GPUs.
# The Linux distribution of the official images depends on the version of .NET. When you upgrade .NET, check that the
# apt packages in the `tool` and `server-python` stages still have the same names.

# This stage strips src down to its project files, so that editing the code does not invalidate the cached package restore.
FROM mcr.microsoft.com/dotnet/sdk:11.0 AS projects
COPY . /source
RUN find /source/src -type f ! -name '*.csproj' ! -name '*.props' ! -name '*.targets' ! -name '*.lock.json' -delete \
    && rm -rf /source/python /source/.git

FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
ENV DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
WORKDIR /source
COPY --from=projects /source .
ARG StarlingDevice=cpu
RUN case $StarlingDevice in cpu|cuda) ;; *) echo "StarlingDevice is '$StarlingDevice'; give cpu or cuda." >&2; exit 1 ;; esac \
    && dotnet restore src/Client -p:StarlingTool=true -p:StarlingDevice=$StarlingDevice
COPY . .
# COPY keeps file modes and makes root the owner, so the images' user could not read the files of a clone made with umask 027.
RUN dotnet publish src/Client --no-restore -o /app -p:StarlingTool=true -p:StarlingDevice=$StarlingDevice \
    && chmod -R a+rX /app /source/examples

FROM mcr.microsoft.com/dotnet/aspnet:11.0 AS tool
# Npgsql loads the Kerberos library, the health check uses curl, and the `secrets` service uses OpenSSL.
RUN apt-get update \
    && apt-get install -y --no-install-recommends curl libgssapi-krb5-2 openssl \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 10001 --user-group --no-create-home --shell /usr/sbin/nologin starling \
    && install -d -o starling -g starling -m 0700 /data \
    && install -d -o starling -g starling -m 0755 /run/single-token
COPY --from=build /app /app
# Every image has the examples, because the Python overrides run `admin` in a server image.
COPY --from=build /source/examples /starling/examples
RUN ln -s /data /starling/runs
# The download directory for public datasets.
ENV STARLING_DATA=/data/datasets
VOLUME /data /tmp
ENTRYPOINT ["/app/starling"]

# The client image submits and watches experiments, joins as an external client, or runs experiments without a server.
FROM tool AS client
WORKDIR /starling
USER starling
CMD ["--help"]

# The server image runs one silo (Orleans server process) with gRPC and HTTP endpoints.
FROM tool AS server
ENV STARLING_HEALTH_URL=https://127.0.0.1:5081/alive
WORKDIR /data
USER starling
EXPOSE 5080 5081
STOPSIGNAL SIGTERM
# The health check connects to this same container, so it does not need to verify the certificate.
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s --retries=3 CMD curl --fail --silent --show-error --insecure "$STARLING_HEALTH_URL"
CMD ["serve", "--json", "--data", "/data", "--urls", "https://0.0.0.0:5080,https://0.0.0.0:5081", "--cert", "/run/secrets/tls_certificate", "--key", "/run/secrets/tls_key"]

# The server with Python and PyTorch, for Python plug-ins and for GPUs. TorchIndex selects the CPU or a CUDA build of PyTorch. Workers use
# PyTorch's own CUDA libraries, so StarlingDevice can stay cpu. PythonPackages lists what else your plug-in imports.
FROM server AS server-python
USER root
# Triton, which PyTorch uses for torch.compile and for some CUDA kernels, needs a compiler and Python's headers.
RUN apt-get update \
    && apt-get install -y --no-install-recommends g++ python3 python3-dev python3-venv \
    && rm -rf /var/lib/apt/lists/* \
    && python3 -m venv /opt/python
ARG TorchIndex=https://download.pytorch.org/whl/cpu
# Results depend on the version, so the images for the CPU and for CUDA have the same one.
ARG TorchVersion=2.10.0
RUN /opt/python/bin/pip install --no-cache-dir --index-url "$TorchIndex" "torch==$TorchVersion" torchvision
ARG PythonPackages=""
RUN /opt/python/bin/pip install --no-cache-dir numpy $PythonPackages
# Libraries cache downloads in the home directory, and the root file system is read-only.
ENV STARLING_PYTHON=/opt/python/bin/python3 HOME=/data
# Compiled kernels cannot be loaded from /tmp, because Docker mounts a tmpfs with noexec.
ENV TORCHINDUCTOR_CACHE_DIR=/data/.cache/torchinductor
USER starling

# Without --target, Docker builds the last stage.
FROM server AS default
