{{- $labels := merge (include "synod.labels" . | fromYaml) .Values.prometheus.labels }}
{{- with .Values.prometheus.secret }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "synod.name" $ }}
  labels: {{ toJson $labels }}
spec:
  selector:
    matchLabels: {{- include "synod.machineLabels" $ | nindent 6 }}
  podMetricsEndpoints:
    - port: http
      path: /metrics
      authorization:
        credentials: { name: {{ quote . }}, key: key }
{{- end }}
{{- with .Values.prometheus.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "synod.name" $ }}
  labels: {{ toJson $labels }}
spec: {{- nindent 2 . }}
{{- end }}
