{{/* The name of a CronJob has at most 52 characters, and ours ends in "-backup". */}}
{{- define "synod.name" -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,44}$" .Release.Name) -}}
{{- fail "The release's name is a letter and at most 44 of a-z 0-9 -, since services and jobs are named after it." -}}
{{- end -}}
{{- .Release.Name -}}
{{- end }}

{{- define "synod.labels" -}}
app.kubernetes.io/name: synod
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "synod.machineLabels" -}}
{{ include "synod.labels" . }}
app.kubernetes.io/component: machine
{{- end }}

{{/* Takes a map, and quotes its values. */}}
{{- define "synod.podLabels" -}}
{{- range $name, $value := . }}
{{ quote $name }}: {{ quote $value }}
{{- end }}
{{- end }}

{{/* The secret of a store on PostgreSQL, or nothing. With --reuse-values, an older release has no such values. */}}
{{- define "synod.postgres" -}}
{{- with (.Values.postgres).secret -}}
{{- if regexMatch "[^-._a-zA-Z0-9]" (print . (join "" $.Values.postgres.urlKeys)) -}}
{{- fail "postgres.secret and postgres.urlKeys name a secret and its keys. Put the URL into that secret." -}}
{{- end -}}
{{- . -}}
{{- end -}}
{{- end }}

{{/* Not empty if the pods are silos, which have ports for each other and for Orleans clients. A single server has neither. */}}
{{- define "synod.hasSilos" -}}
{{- if or (include "synod.postgres" .) (gt (int .Values.machines) 1) }}true{{ end -}}
{{- end }}

{{/*
Not empty if the release has a store, or must not create one. Volumes without a StatefulSet are those of a full stop, unless the last
revision was still waiting for its first start.
*/}}
{{- define "synod.hasStore" -}}
{{- $name := include "synod.name" . -}}
{{- $marker := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-store" $name) -}}
{{- $pods := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- $volume := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name) -}}
{{- $service := lookup "v1" "Service" .Release.Namespace (printf "%s-machines" $name) -}}
{{- $wasFirstStart := dig "metadata" "annotations" "synod/first-start" "" $service -}}
{{- $isFullStop := and .Release.IsUpgrade $volume (not $pods) (not $wasFirstStart) -}}
{{- if or $marker .Values.mustExist .Values.restore.folder $isFullStop (dig "status" "readyReplicas" 0 $pods) }}true{{ end -}}
{{- end }}

{{/* The scheme of the HTTP API, which is also the name of its port. */}}
{{- define "synod.scheme" -}}
{{- if .Values.tlsSecret }}https{{ else }}http{{ end -}}
{{- end }}

{{- define "synod.apiPort" -}}
{{- if .Values.tlsSecret }}8443{{ else }}8080{{ end -}}
{{- end }}

{{/* The program reads each URL from its file, so no password is in a spec or a command line. */}}
{{- define "synod.postgresArgs" -}}
{{- range .Values.postgres.urlKeys }}
- --store
- {{ printf "@/etc/synod/postgres/%s" . | quote }}
{{- end }}
{{- end }}

{{/* The options that "serve", "silo" and "restore" share. */}}
{{- define "synod.storeArgs" -}}
- --data
- /app/data
- --key
- /etc/synod/keys/signing.key
{{- if include "synod.postgres" . }}
{{- include "synod.postgresArgs" . }}
- --advertise
- $(POD_IP)
{{- else if gt (int .Values.machines) 1 }}
{{- $names := list }}
{{- range until (int .Values.machines) }}
{{- $name := include "synod.name" $ }}
{{- $names = append $names (printf "%s-%d.%s-machines.%s.svc.%s" $name . $name $.Release.Namespace $.Values.clusterDomain) }}
{{- end }}
- --machines
- {{ join "," $names | quote }}
- --advertise
- $(POD_IP)
{{- end }}
{{- end }}

{{/* The start of every pod's spec. It ends within the list of volumes. */}}
{{- define "synod.pod" -}}
automountServiceAccountToken: false
# A service named synod-silo would set SYNOD_SILO_PORT.
enableServiceLinks: false
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
securityContext:
  runAsNonRoot: true
  runAsUser: 1654
  runAsGroup: 1654
  fsGroup: 1654
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
  {{- with .Values.seLinuxLevel }}
  seLinuxOptions: { level: {{ quote . }} }
  {{- end }}
volumes:
  - name: keys
    secret:
      secretName: {{ .Values.secret | quote }}
      defaultMode: 288 # 0440
      items:
        - { key: signing.key, path: signing.key }
        - { key: first-key, path: first-key }
  - name: tmp
    emptyDir: {}
  {{- with include "synod.postgres" . }}
  - name: postgres
    secret: { secretName: {{ quote . }}, defaultMode: 288 }
  {{- end }}
{{- end }}

{{- define "synod.image" -}}
image: {{ printf "%s:%v" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}

{{/* The common part of all containers that run synod. It ends within the list of mounts. */}}
{{- define "synod.container" -}}
{{ include "synod.image" . }}
env:
  # A pod cannot remember its store outside its volume. After the first start, SYNOD_MUST_EXIST overrides this.
  - name: SYNOD_CREATE
    value: 'true'
  # From first-start.yaml.
  - name: SYNOD_MUST_EXIST
    valueFrom: { configMapKeyRef: { name: {{ include "synod.name" . }}-store, key: mustExist, optional: true } }
  - name: POD_IP
    valueFrom: { fieldRef: { fieldPath: status.podIP } }
  {{- with .Values.env }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
volumeMounts:
  - { name: data, mountPath: /app/data }
  - { name: keys, mountPath: /etc/synod/keys, readOnly: true }
  - { name: tmp, mountPath: /tmp }
  {{- if include "synod.postgres" . }}
  - { name: postgres, mountPath: /etc/synod/postgres, readOnly: true }
  {{- end }}
{{- end }}

{{/* The arguments that name a folder of the backup claim or bucket. Takes a list of .Values.backup and the folder. */}}
{{- define "synod.placeArgs" -}}
{{- $backup := first . -}}
- {{ printf "%s/%s" ($backup.bucket | default "/backup" | trimSuffix "/") (last .) | quote }}
{{- with $backup.s3Endpoint }}
- --s3-endpoint
- {{ quote . }}
{{- end }}
{{- with $backup.s3Addressing }}
- --s3-addressing
- {{ quote . }}
{{- end }}
{{- end }}
