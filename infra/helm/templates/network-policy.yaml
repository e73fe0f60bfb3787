{{- /* With --reuse-values, an older release has no such values. */}}
{{- $policy := .Values.networkPolicy | default dict }}
{{- if dig "enabled" true $policy }}
{{- $clients := $policy.clients | default (list (dict "podSelector" dict)) }}
{{- $release := dict "podSelector" (dict "matchLabels" (include "synod.labels" . | fromYaml)) }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "synod.name" . }}
  labels: {{- include "synod.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "synod.machineLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: {{ include "synod.apiPort" . }}
      {{- /* A NodePort or a LoadBalancer publishes the API, and its callers are no pods. */}}
      {{- if or $policy.clients (eq .Values.service.type "ClusterIP") }}
      from: {{ toJson $clients }}
      {{- end }}
    {{- if include "synod.hasSilos" . }}
    - ports:
        - port: 30000
      from: {{ toJson $clients }}
    # The backup job reads the votes of all machines.
    - ports:
        - port: 5081
        - port: 11111
      from: {{ toJson (list $release) }}
    {{- end }}
    # A service mesh tunnels connections to a port of its own: Istio's ambient mode to 15008, and Linkerd to 4143.
    - ports:
        - port: 15008
        - port: 4143
      from: {{ toJson (append $clients $release) }}
    # A pod's own node always reaches it, but Istio's ambient mode gives the kubelet's probes these addresses.
    - ports:
        - port: {{ include "synod.apiPort" . }}
      from:
        - ipBlock: { cidr: 169.254.7.127/32 }
        - ipBlock: { cidr: 'fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128' }
{{- end }}
