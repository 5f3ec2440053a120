# Gives each silo of compose.python.yml its own GPU and a CUDA build of PyTorch. Requires NVIDIA GPUs and the NVIDIA Container Toolkit.
#   docker compose -f docker-compose.yml -f deploy/compose.python.yml -f deploy/compose.python.gpu.yml up -d --build
# If you have only one GPU, set SILO_2_GPU=0 to share it. Inside its container, a silo's GPU is always cuda:0.
# Python workloads have not been run on CUDA.
services:
  silo-1:
    image: starling/server-python:${STARLING_VERSION:-0.1.0}-cuda
    build:
      args:
        TorchIndex: ${STARLING_TORCH_INDEX:-https://download.pytorch.org/whl/cu128}
    command: ["--advertise=${STARLING_SUBNET:-172.30.77}.11", --hosts=silo-1, "--device=cuda:0"]
    deploy:
      resources:
        reservations:
          devices: [{ driver: nvidia, device_ids: ["${SILO_1_GPU:-0}"], capabilities: [gpu] }]

  silo-2:
    image: starling/server-python:${STARLING_VERSION:-0.1.0}-cuda
    command: ["--advertise=${STARLING_SUBNET:-172.30.77}.12", --hosts=silo-2, "--device=cuda:0"]
    deploy:
      resources:
        reservations:
          devices: [{ driver: nvidia, device_ids: ["${SILO_2_GPU:-1}"], capabilities: [gpu] }]

  # It needs no GPU, but silo-1 builds only this image.
  admin:
    image: starling/server-python:${STARLING_VERSION:-0.1.0}-cuda
