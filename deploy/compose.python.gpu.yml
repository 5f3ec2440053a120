# Gives the silos (Orleans server processes) a GPU and a CUDA build of PyTorch. Requires the NVIDIA Container Toolkit. See docs/guides/gpu.md.
#   docker compose -f docker-compose.yml -f deploy/compose.python.gpu.yml up -d --build
# To run a plug-in, put `-f deploy/compose.python.yml` or `-f deploy/compose.accept-code.yml` before this file.
# Both silos share GPU 0, unless you set SILO_1_GPU or SILO_2_GPU. Inside its container, a silo's GPU is always cuda:0.
services:
  silo-1:
    image: starling/server-python:${STARLING_VERSION:-local}-cuda
    build:
      target: server-python
      args:
        TorchIndex: ${STARLING_TORCH_INDEX:-https://download.pytorch.org/whl/cu130}
        TorchVersion: ${STARLING_TORCH_VERSION:-2.10.0}
        PythonPackages: ${STARLING_PYTHON_PACKAGES:-}
    command: ["--advertise=${STARLING_SUBNET:-172.30.77}.11", --hosts=silo-1, "--device=cuda:0"]
    shm_size: ${STARLING_SILO_SHM:-2g}
    deploy:
      resources:
        limits: { cpus: "${STARLING_SILO_CPUS:-4}", memory: "${STARLING_SILO_MEMORY:-16g}" }
        reservations:
          devices: [{ driver: nvidia, device_ids: ["${SILO_1_GPU:-0}"], capabilities: [gpu] }]

  silo-2:
    image: starling/server-python:${STARLING_VERSION:-local}-cuda
    command: ["--advertise=${STARLING_SUBNET:-172.30.77}.12", --hosts=silo-2, "--device=cuda:0"]
    shm_size: ${STARLING_SILO_SHM:-2g}
    deploy:
      resources:
        limits: { cpus: "${STARLING_SILO_CPUS:-4}", memory: "${STARLING_SILO_MEMORY:-16g}" }
        reservations:
          devices: [{ driver: nvidia, device_ids: ["${SILO_2_GPU:-0}"], capabilities: [gpu] }]

  # It needs no GPU, but silo-1 builds only this image.
  admin:
    image: starling/server-python:${STARLING_VERSION:-local}-cuda
    healthcheck: { disable: true }
