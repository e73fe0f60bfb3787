{{- $name := include "synod.name" . }}
{{- $scheme := include "synod.scheme" . }}
{{- $postgres := not (empty (include "synod.postgres" .)) }}
{{- $pods := int (ternary (.Values.postgres).silos .Values.machines $postgres) }}
{{- /* SiloProtocol.Version of the chart's appVersion. The charts of 1.10 and earlier name none. */}}
{{- $protocol := "6" }}
{{- $machines := ternary "none" (toString .Values.machines) $postgres }}
{{- if and $postgres .Values.restore.folder }}
{{- fail "restore.folder fills volumes. On PostgreSQL, run 'synod restore --store URL' before the install." }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if ne (index .metadata.annotations "synod/machines") $machines }}
{{- fail "The number of machines, or the use of PostgreSQL, is fixed at the first install. Restore a backup to a new release." }}
{{- end }}
{{- /* A single pod ends before its successor starts. */}}
{{- if and (ne (index .metadata.annotations "synod/protocol" | default "") $protocol) (gt (max $pods .spec.replicas) 1) }}
{{- $cause := "The pods run a version that cannot work beside this one, such as 2.0, so the upgrade needs a full stop." }}
{{- $stop := printf "kubectl delete statefulset %s --namespace %s --cascade=foreground" $name $.Release.Namespace }}
{{- fail (printf "%s Run '%s', which keeps the volumes, and then repeat this command." $cause $stop) }}
{{- end }}
{{- /* The controller stops the last pod for an update even while another one is down, and no disruption budget applies. */}}
{{- $ready := int (dig "status" "readyReplicas" 0 .) }}
{{- $hasQuorumToLose := and (not $postgres) (gt $pods 1) (include "synod.hasStore" $) }}
{{- if and $hasQuorumToLose (lt $ready $pods) (ne (int $.Values.forceRevision) $.Release.Revision) }}
{{- $risk := printf "Only %d of %v pods are ready, so an update could cost the quorum." $ready $.Values.machines }}
{{- fail (printf "%s If this upgrade is the repair, add --set forceRevision=%d." $risk $.Release.Revision) }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "synod.labels" . | nindent 4 }}
  annotations:
    synod/machines: {{ quote $machines }}
    synod/protocol: {{ quote $protocol }}
spec:
  replicas: {{ $pods }}
  serviceName: {{ $name }}-machines
  # No machine gets ready alone. Updates still take one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy: { type: RollingUpdate }
  selector:
    matchLabels: {{- include "synod.machineLabels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "synod.machineLabels" . | nindent 8 }}
        {{- include "synod.podLabels" .Values.podLabels | indent 8 }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "synod.pod" . | nindent 6 }}
        {{- with .Values.files }}
        - name: files
          configMap: { name: {{ quote . }} }
        {{- end }}
        {{- with .Values.tlsSecret }}
        - name: tls
          secret: { secretName: {{ quote . }}, defaultMode: 288 }
        {{- end }}
      {{- if .Values.restore.folder }}
        {{- if not .Values.backup.bucket }}
        - name: backup
          persistentVolumeClaim:
            claimName: {{ required "restore.folder needs backup.claim or backup.bucket." .Values.backup.claim | quote }}
            readOnly: true
        {{- end }}
      {{- with .Values.backup.serviceAccount }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      initContainers:
        - name: restore
          command: [sh, -c, 'test -e data/restored || { synod restore "$@" && touch data/restored && sync data; }', restore]
          args:
            {{- include "synod.placeArgs" (list .Values.backup .Values.restore.folder) | nindent 12 }}
            - --replace
            - {{ ternary "--nothing-lost" "--after-loss" .Values.restore.nothingLost }}
            {{- with .Values.maxFormat }}
            - --max-format
            - {{ quote . }}
            {{- end }}
            {{- include "synod.storeArgs" . | nindent 12 }}
          {{- include "synod.container" . | nindent 10 }}
            {{- if .Values.backup.claim }}
            - { name: backup, mountPath: /backup, readOnly: true }
            {{- end }}
          {{- with .Values.backup.secret }}
          envFrom:
            - secretRef: { name: {{ quote . }} }
          {{- end }}
          resources: {{ toJson .Values.resources }}
      {{- end }}
      containers:
        - name: synod
          args:
            - {{ ternary "silo" "serve" $postgres }}
            {{- include "synod.storeArgs" . | nindent 12 }}
            - --first-key
            - '@/etc/synod/keys/first-key'
            - --urls
            {{- if .Values.tlsSecret }}
            {{- /* Plain HTTP stays inside the pod, for the commands of "kubectl exec". */}}
            - https://*:8443;http://127.0.0.1:8080
            - --certificate
            - /etc/synod/tls/tls.crt
            - --certificate-key
            - /etc/synod/tls/tls.key
            {{- else }}
            - http://*:8080
            {{- end }}
            {{- with .Values.maxFormat }}
            - --max-format
            - {{ quote . }}
            {{- end }}
            {{- if .Values.mustExist }}
            - --must-exist
            {{- end }}
            {{- range .Values.args }}
            - {{ quote . }}
            {{- end }}
          {{- include "synod.container" . | nindent 10 }}
            {{- if .Values.files }}
            - { name: files, mountPath: /etc/synod/files, readOnly: true }
            {{- end }}
            {{- if .Values.tlsSecret }}
            - { name: tls, mountPath: /etc/synod/tls, readOnly: true }
            {{- end }}
            {{- if and .Values.restore.folder .Values.backup.claim }}
            {{- /* For "synod key import". */}}
            - { name: backup, mountPath: /backup, readOnly: true }
            {{- end }}
          ports:
            - { name: {{ $scheme }}, containerPort: {{ include "synod.apiPort" . }} }
          resources: {{ toJson .Values.resources }}
          # A pod is not ready before this probe has passed, so updates and evictions wait for the votes that it missed. A restart would
          # not hasten them, so the probe allows a week.
          startupProbe:
            httpGet: { path: /health/voting, port: {{ $scheme }}, scheme: {{ upper $scheme }} }
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 604800
          readinessProbe:
            httpGet: { path: /health/ready, port: {{ $scheme }}, scheme: {{ upper $scheme }} }
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 2
          livenessProbe:
            httpGet: { path: /health/live, port: {{ $scheme }}, scheme: {{ upper $scheme }} }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          {{- if or $postgres (gt $pods 1) }}
          # The pod serves until proxies have dropped it. On SIGTERM it then hands its shards over, and closes its acceptor last.
          lifecycle:
            preStop:
              exec: { command: [sleep, '3'] }
          {{- end }}
      terminationGracePeriodSeconds: 120
      affinity:
        podAntiAffinity:
          {{- if eq .Values.spread "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "synod.machineLabels" . | nindent 18 }}
          {{- else }}
          # Not a spread constraint: the scheduler ignores all of those on a node without a zone.
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "synod.machineLabels" . | nindent 20 }}
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "synod.machineLabels" . | nindent 14 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ .Values.storage.size | quote }} }
{{- if gt $pods 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "synod.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "synod.machineLabels" . | nindent 6 }}
{{- end }}
