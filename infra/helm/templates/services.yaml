{{- if not (or .Values.tlsSecret .Values.plaintext) }}
{{- fail "API keys would cross the network unencrypted: set tlsSecret to a TLS secret. To accept that, set plaintext=true." }}
{{- end }}
{{- $scheme := include "synod.scheme" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "synod.name" . }}
  labels: {{- include "synod.labels" . | nindent 4 }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "synod.machineLabels" . | nindent 4 }}
  ports:
    - { name: {{ $scheme }}, port: {{ .Values.service.port }}, targetPort: {{ $scheme }} }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "synod.name" . }}-machines
  labels: {{- include "synod.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Machines get ready only after they have found each other by these names.
  publishNotReadyAddresses: true
  selector: {{- include "synod.machineLabels" . | nindent 4 }}
  ports:
    - { name: {{ $scheme }}, port: {{ include "synod.apiPort" . }} }
    {{- if include "synod.hasSilos" . }}
    - { name: tcp-votes, port: 5081 }
    - { name: tcp-silos, port: 11111 }
    - { name: tcp-orleans, port: 30000 }
    {{- end }}
