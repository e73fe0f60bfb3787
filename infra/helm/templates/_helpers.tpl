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

{{- define "synod.podLabels" -}}
{{- range $name, $value := .Values.podLabels }}
{{ quote $name }}: {{ quote $value }}
{{- end }}
{{- end }}

{{/* The options that "serve" and "restore" share. */}}
{{- define "synod.storeArgs" -}}
- --data
- /app/data
- --key
- /etc/synod/keys/signing.key
{{- if gt (int .Values.machines) 1 }}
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
{{- end }}

{{/* The common part of all containers. It ends within the list of mounts. */}}
{{- define "synod.container" -}}
image: {{ printf "%s:%v" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
env:
  - name: POD_IP
    valueFrom: { fieldRef: { fieldPath: status.podIP } }
  {{- with .Values.env }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
volumeMounts:
  - { name: data, mountPath: /app/data }
  - { name: keys, mountPath: /etc/synod/keys, readOnly: true }
  - { name: tmp, mountPath: /tmp }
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
