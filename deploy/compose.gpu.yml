# Gives the silos (Orleans server processes) a GPU and the CUDA build of libtorch. Requires the NVIDIA Container Toolkit.
#   docker compose -f docker-compose.yml -f deploy/compose.gpu.yml up -d --build
# Prefer compose.python.gpu.yml, unless your models need libtorch. See docs/guides/gpu.md.
# Both silos share GPU 0, unless you set SILO_1_GPU or SILO_2_GPU. Inside its container, a silo's GPU is always cuda:0.
services:
  silo-1:
    image: starling/server:${STARLING_VERSION:-local}-cuda
    build: { args: { StarlingDevice: cuda } }
    command: ["--advertise=${STARLING_SUBNET:-172.30.77}.11", --hosts=silo-1, "--device=cuda:0"]
    shm_size: ${STARLING_SILO_SHM:-2g}
    deploy:
      resources:
        limits: { cpus: "${STARLING_SILO_CPUS:-4}", memory: "${STARLING_SILO_MEMORY:-16g}" }
        reservations:
          devices: [{ driver: nvidia, device_ids: ["${SILO_1_GPU:-0}"], capabilities: [gpu] }]

  silo-2:
    image: starling/server:${STARLING_VERSION:-local}-cuda
    command: ["--advertise=${STARLING_SUBNET:-172.30.77}.12", --hosts=silo-2, "--device=cuda:0"]
    shm_size: ${STARLING_SILO_SHM:-2g}
    deploy:
      resources:
        limits: { cpus: "${STARLING_SILO_CPUS:-4}", memory: "${STARLING_SILO_MEMORY:-16g}" }
        reservations:
          devices: [{ driver: nvidia, device_ids: ["${SILO_2_GPU:-0}"], capabilities: [gpu] }]
