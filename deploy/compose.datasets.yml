# Gives the cluster the public datasets of a directory on the host, so that no container downloads them. See docs/deploy/compose.md.
#   STARLING_DATASETS=$PWD/datasets docker compose -f docker-compose.yml -f deploy/compose.datasets.yml up -d
x-datasets: &datasets
  volumes:
    - type: bind
      source: ${STARLING_DATASETS:?set it to the directory that contains the datasets}
      target: /usr/share/datasets
      read_only: true

services:
  silo-1: *datasets
  silo-2: *datasets
  admin: *datasets
