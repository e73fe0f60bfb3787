{{- if and .Values.backup.claim .Values.backup.bucket }}
{{- fail "Set backup.claim or backup.bucket, not both." }}
{{- end }}
{{- if and (or .Values.backup.s3Endpoint .Values.backup.s3Addressing) (not (hasPrefix "s3://" (toString .Values.backup.bucket))) }}
{{- fail "backup.s3Addressing or backup.s3Endpoint needs a backup.bucket that begins with s3://." }}
{{- end }}
{{- /* With restore.folder, the StatefulSet names what is missing. */}}
{{- if not (or .Values.backup.claim .Values.backup.bucket .Values.backup.none .Values.restore.folder) }}
{{- fail "Name a place for the backups: set backup.bucket or backup.claim. To run without the backup job, set backup.none=true." }}
{{- end }}
{{- if or .Values.backup.claim .Values.backup.bucket }}
{{- if eq .Values.backup.folder .Values.restore.folder }}
{{- fail "Name a new backup.folder: the one that is restored stays as it is." }}
{{- end }}
{{- $name := include "synod.name" . }}
{{- $postgres := include "synod.postgres" . }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
  labels: {{- include "synod.labels" . | nindent 4 }}
spec:
  schedule: {{ .Values.backup.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    metadata:
      labels: {{- include "synod.labels" . | nindent 8 }}
    spec:
      backoffLimit: 2
      # A job that finds no node must fail, and let the next one run.
      activeDeadlineSeconds: 21600
      template:
        metadata:
          labels: {{- include "synod.labels" . | nindent 12 }}
            app.kubernetes.io/component: backup
            {{- include "synod.podLabels" .Values.podLabels | indent 12 }}
          {{- /* In a service mesh, this pod needs its sidecar to reach the others. Only a native one ends with the job. */}}
          annotations:
            sidecar.istio.io/nativeSidecar: 'true'
            config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
        spec:
          {{- include "synod.pod" . | nindent 10 }}
            - name: data
              {{- if $postgres }}
              emptyDir: {}
              {{- else }}
              persistentVolumeClaim: { claimName: data-{{ $name }}-0 }
              {{- end }}
            {{- with .Values.backup.claim }}
            - name: backup
              persistentVolumeClaim: { claimName: {{ quote . }} }
            {{- end }}
          {{- with .Values.backup.serviceAccount }}
          serviceAccountName: {{ quote . }}
          {{- end }}
          restartPolicy: Never
          {{- if not $postgres }}
          # A machine's directory stands for the whole store. Pods on one node may share a volume that is ReadWriteOnce.
          affinity:
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector:
                    matchLabels:
                      statefulset.kubernetes.io/pod-name: {{ $name }}-0
          {{- end }}
          containers:
            - name: backup
              args:
                - backup
                {{- if $postgres }}
                {{- include "synod.postgresArgs" . | trim | nindent 16 }}
                {{- /* The job saves the grain storage that the silos' arguments name. */}}
                {{- $before := "" }}
                {{- range .Values.args }}
                {{- if or (hasPrefix "--grain-storage" (toString .)) (eq $before "--grain-storage") }}
                - {{ quote . }}
                {{- end }}
                {{- $before = toString . }}
                {{- end }}
                {{- else }}
                - --data
                - /app/data
                {{- end }}
                - -o
                {{- include "synod.placeArgs" (list .Values.backup .Values.backup.folder) | nindent 16 }}
                {{- /* The signing key is in a secret, and in the operator's copy. */}}
                - --key-kept-elsewhere
              {{- include "synod.container" . | nindent 14 }}
                {{- if .Values.backup.claim }}
                - { name: backup, mountPath: /backup }
                {{- end }}
              {{- with .Values.backup.secret }}
              envFrom:
                - secretRef: { name: {{ quote . }} }
              {{- end }}
{{- end }}
