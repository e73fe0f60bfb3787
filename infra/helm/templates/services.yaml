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
  {{- $policy := .Values.networkPolicy | default dict }}
  {{- if and (dig "enabled" true $policy) $policy.clients (ne .Values.service.type "ClusterIP") }}
  # Otherwise the network policy would see the address of a node instead of the caller's.
  externalTrafficPolicy: Local
  {{- $ranges := list }}
  {{- range $client := $policy.clients }}
  {{- with $client.ipBlock }}
  {{- $ranges = append $ranges .cidr }}
  {{- end }}
  {{- end }}
  {{- if and $ranges (eq .Values.service.type "LoadBalancer") }}
  # A balancer that is a proxy hides the caller's address, so it must check the address itself.
  loadBalancerSourceRanges: {{ toJson $ranges }}
  {{- end }}
  {{- end }}
  selector: {{- include "synod.machineLabels" . | nindent 4 }}
  ports:
    - { name: {{ $scheme }}, port: {{ .Values.service.port }}, targetPort: {{ $scheme }} }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "synod.name" . }}-machines
  labels: {{- include "synod.labels" . | nindent 4 }}
  {{- if not (include "synod.hasStore" .) }}
  annotations:
    synod/first-start: 'true'
  {{- end }}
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
