# Gives the silo of compose.single.yml a GPU and a CUDA build of PyTorch. Requires the NVIDIA Container Toolkit. See docs/guides/gpu.md.
#   docker compose -f deploy/compose.single.yml -f deploy/compose.single.gpu.yml up -d --build
services:
  silo:
    image: starling/server-python:${STARLING_VERSION:-local}-cuda
    build:
      target: server-python
      args:
        TorchIndex: ${STARLING_TORCH_INDEX:-https://download.pytorch.org/whl/cu130}
        TorchVersion: ${STARLING_TORCH_VERSION:-2.10.0}
        PythonPackages: ${STARLING_PYTHON_PACKAGES:-}
    command: [serve, --json, --data=/data, "--urls=http://0.0.0.0:5080,http://0.0.0.0:5081", --insecure, --hosts=silo, "--device=cuda:0"]
    shm_size: ${STARLING_SILO_SHM:-2g}
    deploy:
      resources:
        limits: { cpus: "${STARLING_SILO_CPUS:-4}", memory: "${STARLING_SILO_MEMORY:-16g}" }
        reservations:
          devices: [{ driver: nvidia, device_ids: ["${SILO_1_GPU:-0}"], capabilities: [gpu] }]
