# The application's values for Synod's chart in infra/helm, whose values.yaml documents all others. README.md has the commands.

image:
  # Build the Dockerfile, and push it to a registry of yours.
  repository: registry.example/silo
  tag: '1'

postgres:
  # Its key "url" names the database of the ledger.
  secret: books

# Its key "grains-url" names the database of the grains' state, which may be the same one.
args: [--grain-storage, '@/etc/synod/postgres/grains-url']

# Name a secret of the type kubernetes.io/tls, whose certificate encrypts the callers' API keys. To try it out, set plaintext: true.
tlsSecret: ''

# Name the place of the hourly backup, such as s3://shop-backups, and a secret with its credentials. To try it out, set none: true.
backup:
  bucket: ''
  secret: ''

resources:
  limits:
    memory: 1Gi

# The application's own settings and secrets. For example:
#   - {name: OTEL_EXPORTER_OTLP_ENDPOINT, value: 'http://collector:4317'}
#   - {name: Login__ClientSecret, valueFrom: {secretKeyRef: {name: login, key: client-secret}}}
env: []
