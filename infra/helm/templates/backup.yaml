{{- if .Values.backup.claim }}
{{- if eq .Values.backup.folder .Values.restore.folder }}
{{- fail "Name a new backup.folder: the one that is restored stays as it is." }}
{{- end }}
{{- $name := include "synod.name" . }}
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
        spec:
          {{- include "synod.pod" . | nindent 10 }}
            - name: data
              persistentVolumeClaim: { claimName: data-{{ $name }}-0 }
            - name: backup
              persistentVolumeClaim: { claimName: {{ .Values.backup.claim | quote }} }
          restartPolicy: Never
          # A machine's directory stands for the whole store. Pods on one node may share a volume that is ReadWriteOnce.
          affinity:
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector:
                    matchLabels:
                      statefulset.kubernetes.io/pod-name: {{ $name }}-0
          containers:
            - name: backup
              args: [backup, --data, /app/data, -o, {{ printf "/backup/%s" .Values.backup.folder | quote }}]
              {{- include "synod.container" . | nindent 14 }}
                - { name: backup, mountPath: /backup }
{{- end }}
