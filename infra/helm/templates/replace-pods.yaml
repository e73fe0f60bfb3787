{{- /*
A rolling update waits until each new pod is ready, and no machine gets ready alone. So while none is ready, an upgrade would never reach
the second pod. This hook has the name of the StatefulSet, which Helm therefore deletes with its pods. Helm then creates and deletes the
hook, and the upgrade creates the StatefulSet anew. The volumes stay.
*/}}
{{- $name := include "synod.name" . }}
{{- $pods := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $areMachines := and (not (include "synod.postgres" .)) (gt (int .Values.machines) 1) }}
{{- if and $areMachines $pods (not (dig "status" "readyReplicas" 0 $pods)) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "synod.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-weight: '3'
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
spec:
  replicas: 0
  serviceName: {{ $name }}-machines
  selector:
    matchLabels: {{- include "synod.machineLabels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "synod.machineLabels" . | nindent 8 }}
    spec:
      {{- include "synod.pod" . | nindent 6 }}
      containers:
        - name: synod
          {{- include "synod.image" . | nindent 10 }}
{{- end }}
