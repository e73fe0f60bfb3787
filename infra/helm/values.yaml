# docs/operate/kubernetes.md has the steps.

# 1 or 3. It is fixed at the first install.
machines: 3

# Runs silos on your PostgreSQL instead of machines. That choice is fixed at the first install too.
postgres:
  # The secret with the URL. It is mounted at /etc/synod/postgres, so it can also hold a passfile and certificates.
  secret: ''
  # The keys of that secret which hold URLs: one, or one for each server.
  urlKeys: [url]
  # The number of pods, which you can change at any time. Keep their volumes: by them, silos notice a restored database.
  silos: 3

image:
  # Build the Dockerfile, and push it to a registry of yours.
  repository: synod
  # The chart's appVersion by default.
  tag: ''
  pullPolicy: IfNotPresent
  pullSecrets: []

# The secret with `signing.key`, and with `first-key`: the SHA-256 of the first caller's key.
secret: synod

# A secret of the type kubernetes.io/tls. With it, the HTTP API and the port for Orleans clients accept only TLS.
tlsSecret: ''

# True to run without `tlsSecret`, for trying out or if a service mesh encrypts. API keys then reach the pods unencrypted.
plaintext: false

# Refuses features that would raise the store's format above this, so that a rollback stays possible. At least 12, or 0 for no limit.
maxFormat: 0

# The pods create no store once one of them has been ready. True forbids it from the start, as for a database that you have restored.
mustExist: false

# More options of `synod serve` or `synod silo`, such as [--log, json], and more variables, as a container has them.
args: []
env: []

# A config map with the files that these options name. It is mounted at /etc/synod/files.
files: ''

service:
  type: ClusterIP
  port: 5080

networkPolicy:
  # False if you write the policies for these pods yourself.
  enabled: true
  # Who may reach the HTTP API and the port for Orleans clients, as the `from` of a NetworkPolicy. If it is empty, the pods of this
  # namespace may. The HTTP API of a NodePort or a LoadBalancer is then open to all. Otherwise list their callers as ipBlocks.
  clients: []

clusterDomain: cluster.local

storage:
  size: 20Gi
  # The cluster's default class by default. It must be block storage, not a file share.
  className: ''

# Also set limits.memory, to the same value as the request. Without it, Synod sizes its memory by the whole node.
# It has no default, so that an upgrade imposes no limit on a service that needs more.
resources:
  requests:
    cpu: '1'
    memory: 1Gi

# required: each machine has a node of its own. preferred: machines share a node if they must, for trying out.
spread: required
nodeSelector: {}
tolerations: []
podAnnotations: {}
# More labels for all pods. On AKS, backup.serviceAccount needs {azure.workload.identity/use: 'true'}.
podLabels: {}

# The SELinux level of all pods. With a random level, the backup job would relabel the first pod's volume and lock that pod out.
# Leave it empty if your platform gives all pods of a namespace one level.
seLinuxLevel: s0:c165,c654

# The one revision of the release that may be applied while a pod of an existing store is not ready. A refused upgrade names the number.
forceRevision: 0

# A CronJob backs up the ledgers and the API keys, but not the signing key. Set one of `bucket`, `claim` and `none`.
backup:
  # True to run without this job, for trying out or if you make backups in another way. `bucket` and `claim` override it.
  none: false
  # An existing bucket, s3://BUCKET or azure://CONTAINER, optionally with a prefix.
  bucket: ''
  # The URL of an S3 server other than Amazon's.
  s3Endpoint: ''
  # Where requests name the bucket: path or host. The default is path with s3Endpoint, and otherwise host.
  s3Addressing: ''
  # A secret with the variables for that bucket: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION, or SYNOD_BLOBS.
  secret: ''
  # An existing service account with a role for that bucket. The machines use it only while restore.folder is set.
  serviceAccount: ''
  # An existing volume claim for the backup. For three machines it must be ReadWriteMany.
  # User 1654 must be able to write to it: by default, drivers apply fsGroup only to ReadWriteOnce volumes.
  claim: ''
  schedule: '0 * * * *'
  # The backup's folder in the bucket or on the volume. A restored service needs a new one.
  folder: ledgers

restore:
  # A folder in backup.bucket or on backup.claim, from which empty volumes are filled.
  folder: ''
  # True only if the old service took no write after that backup (docs/operate/timelines.md).
  nothingLost: false

# Objects for the Prometheus Operator.
prometheus:
  # A secret whose `key` is a caller's key that may read all ledgers. With it there is a PodMonitor.
  secret: ''
  # Required with tlsSecret: the PodMonitor's tlsConfig, such as {serverName: synod.books.svc, ca: {secret: {name: tls, key: ca.crt}}}.
  tlsConfig: {}
  # The text of a PrometheusRule: --set-file prometheus.rules=docs/examples/alerts.yml
  rules: ''
  # The labels by which your Prometheus selects both.
  labels: {}
