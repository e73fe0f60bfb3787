{{- /*
The pods cannot remember their store beside the signing key, which is read-only. A config map does it for them: once it exists, every
container that starts gets --must-exist, without a rollout. It is a hook, so an uninstall keeps it, as it keeps the key's secret.
*/}}
{{- $name := include "synod.name" . }}
{{- if not (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-store" $name)) }}
{{- $hasStore := include "synod.hasStore" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-store
  labels: {{- include "synod.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: {{ if $hasStore }}pre-install,pre-upgrade{{ else }}post-install,post-upgrade{{ end }}
    helm.sh/hook-weight: '2'
data:
  mustExist: 'true'
{{- if not $hasStore }}
---
# This name resolves only while a pod is ready, and so has a store.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-ready
  labels: {{- include "synod.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-weight: '0'
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  clusterIP: None
  selector: {{- include "synod.machineLabels" . | nindent 4 }}
  ports:
    - { name: {{ include "synod.scheme" . }}, port: {{ include "synod.apiPort" . }} }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-first-start
  labels: {{- include "synod.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-weight: '1'
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  activeDeadlineSeconds: 3600
  ttlSecondsAfterFinished: 600
  template:
    metadata:
      labels: {{- include "synod.labels" . | nindent 8 }}
        {{- /* This pod needs only DNS, and the sidecar of a service mesh could keep it from ending. */}}
        {{- $labels := merge (dict "sidecar.istio.io/inject" "false") (.Values.podLabels | default dict) }}
        {{- include "synod.podLabels" $labels | indent 8 }}
      annotations:
        linkerd.io/inject: disabled
    spec:
      restartPolicy: OnFailure
      automountServiceAccountToken: false
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: wait
          command: [sh, -c, 'until getent hosts "$0"; do sleep 2; done']
          args: [{{ printf "%s-ready.%s.svc.%s." $name .Release.Namespace .Values.clusterDomain | quote }}]
          {{- include "synod.image" . | nindent 10 }}
          resources:
            requests: { cpu: 10m, memory: 32Mi }
            limits: { cpu: 100m, memory: 32Mi }
{{- end }}
{{- end }}
