# docker compose up                       one server, at http://127.0.0.1:5080
# docker compose --profile machines up    three machines, at the ports 5081, 5082 and 5083
#
# A container sees its host as another machine, so the services need --open until they have a key. Their ports are only on 127.0.0.1.
name: synod

x-synod: &synod
  build: .
  restart: unless-stopped
  stop_grace_period: 1m
  # For each container, such as 1g. With 0 there is no limit, and Synod sizes its memory by the whole host (docs/operate/deploy.md).
  mem_limit: ${SYNOD_MEMORY_LIMIT:-0}
  environment:
    # The SHA-256 of the first caller's key. Without it, --open lets every caller do everything (docs/operate/access.md).
    SYNOD_FIRST_KEY: ${SYNOD_FIRST_KEY:-}

x-machine: &machine
  <<: *synod
  profiles: [machines]
  command: [serve, --machines, 'machine-1,machine-2,machine-3', --key, /keys/signing.key, --open]
  depends_on:
    signing-key:
      condition: service_completed_successfully

services:
  server:
    <<: *synod
    # The empty profile is active when no other is named.
    profiles: ['', server]
    command: [serve, --open]
    ports: ['127.0.0.1:5080:8080']
    # The home remembers the store, so that a lost data volume does not look like a first start.
    volumes: ['server:/app/data', 'server-home:/home/app']

  signing-key:
    build: .
    profiles: [machines]
    entrypoint: [sh, -c, 'test -e data/signing.key || synod signing-key create data/signing.key']
    volumes: ['keys:/app/data']

  machine-1:
    <<: *machine
    hostname: machine-1
    ports: ['127.0.0.1:5081:8080']
    volumes: ['machine-1:/app/data', 'keys:/keys']

  machine-2:
    <<: *machine
    hostname: machine-2
    ports: ['127.0.0.1:5082:8080']
    volumes: ['machine-2:/app/data', 'keys:/keys']

  machine-3:
    <<: *machine
    hostname: machine-3
    ports: ['127.0.0.1:5083:8080']
    volumes: ['machine-3:/app/data', 'keys:/keys']

volumes:
  server:
  server-home:
  keys:
  machine-1:
  machine-2:
  machine-3:
