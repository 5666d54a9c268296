# A three-node cluster: docker compose -f deploy/compose.yaml up --build
# Clients on this machine connect to 127.0.0.1:9092, 9093 or 9094.
name: gofka

x-node: &node
  image: gofka
  # gofka-1 builds the image for all three services, so never pull it.
  pull_policy: never
  restart: unless-stopped
  # A node hands over leadership and stops within five seconds, but closing thousands of logs takes longer.
  stop_grace_period: 60s

services:
  gofka-1:
    <<: *node
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    hostname: gofka-1
    command: ["start", "/etc/gofka/server.properties"]
    ports: ["9092:9092"]
    volumes: ["./node-1.properties:/etc/gofka/server.properties:ro", "data-1:/var/lib/gofka"]
  gofka-2:
    <<: *node
    hostname: gofka-2
    command: ["start", "/etc/gofka/server.properties"]
    ports: ["9093:9092"]
    volumes: ["./node-2.properties:/etc/gofka/server.properties:ro", "data-2:/var/lib/gofka"]
  gofka-3:
    <<: *node
    hostname: gofka-3
    command: ["start", "/etc/gofka/server.properties"]
    ports: ["9094:9092"]
    volumes: ["./node-3.properties:/etc/gofka/server.properties:ro", "data-3:/var/lib/gofka"]

volumes:
  data-1:
  data-2:
  data-3:
