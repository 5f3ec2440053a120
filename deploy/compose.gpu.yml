# Gives each silo (Orleans server process) its own GPU. Requires NVIDIA GPUs and the NVIDIA Container Toolkit.
#   docker compose -f docker-compose.yml -f deploy/compose.gpu.yml up -d --build
# If you have only one GPU, set SILO_2_GPU=0 to share it. Inside its container, a silo's GPU is always cuda:0.
services:
  silo-1:
    image: starling/server:${STARLING_VERSION:-0.1.0}-cuda
    build: { args: { StarlingDevice: cuda } }
    command: ["--advertise=${STARLING_SUBNET:-172.30.77}.11", --hosts=silo-1, "--device=cuda:0"]
    deploy:
      resources:
        reservations:
          devices: [{ driver: nvidia, device_ids: ["${SILO_1_GPU:-0}"], capabilities: [gpu] }]

  silo-2:
    image: starling/server:${STARLING_VERSION:-0.1.0}-cuda
    command: ["--advertise=${STARLING_SUBNET:-172.30.77}.12", --hosts=silo-2, "--device=cuda:0"]
    deploy:
      resources:
        reservations:
          devices: [{ driver: nvidia, device_ids: ["${SILO_2_GPU:-1}"], capabilities: [gpu] }]
