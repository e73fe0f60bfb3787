# Alerts for Prometheus. What the metrics are: docs/operate/monitoring.md, "Metrics".
groups:
  - name: synod
    rules:
      - alert: SynodShardDoesNotAnswer
        # Or nobody has it: a server that is gone has no metrics. A silo that follows a shard leads it as soon as somebody asks.
        # Where ledgers sleep, a shard without a series is normal while any process answers.
        expr: >-
          max by (shard) (synod_shard_available) < 1
          or max by (shard) (last_over_time(synod_shard_available[1h]))
          unless max by (shard) (synod_shard_available) unless max by (shard) (synod_follower_height)
          unless on () synod_ledgers_listed
        for: 1m
        annotations:
          summary: "{{ $labels.shard }} is answered for by nobody"
          action: "GET /health/ready says why; docs/operate/runbooks.md has what to do."
      - alert: SynodShardTakesNoWrites
        expr: max by (shard) (synod_shard_writable) < max by (shard) (synod_shard_available)
        for: 1m
        annotations:
          summary: "{{ $labels.shard }} is read and not written"
          action: "synod status says why; docs/operate/runbooks.md has what to do."
      - alert: SynodShardHasStopped
        expr: max by (shard) (synod_shard_stopped) > 0
        annotations:
          summary: "{{ $labels.shard }} has stopped permanently, after corrupt data or a broken invariant"
          action: "synod status and the log say why; docs/operate/runbooks.md has what to do."
      # A shard that opens again within two minutes needs no operator.
      - alert: SynodShardIsOutOfMemory
        expr: max by (shard) (synod_shard_out_of_memory) > 0
        for: 2m
        annotations:
          summary: "{{ $labels.shard }} ran out of memory, and waits for room to open again"
          action: "Free memory, or give the process more; docs/operate/runbooks.md has the steps."
      - alert: SynodSiloIsDemoted
        expr: synod_silo_demoted > 0
        for: 10m
        annotations:
          summary: "{{ $labels.instance }} leads no shard, and a second fault would cause a longer wait"
          action: "synod status says why; docs/operate/cluster.md has the reasons."
      - alert: SynodDamage
        expr: max by (shard, block) (synod_shard_damage) > 0
        annotations:
          summary: "{{ $labels.shard }}: {{ $labels.block }} is damaged and cannot be read"
          action: "synod status says where; docs/operate/runbooks.md has the repair."
      - alert: SynodWebhookFailing
        expr: sum by (status) (synod_webhooks) > 0
        for: 5m
        annotations:
          summary: "Webhooks that are {{ $labels.status }}: {{ $value }}. Their events do not arrive"
          action: "synod status names them, and synod webhook list says why."
      - alert: SynodRequestsFail
        expr: sum(rate(synod_gateway_problems_total{type=~"no-quorum|outcome-unknown|overloaded|fenced|standby|stopped"}[5m])) > 0.1
        for: 5m
        annotations:
          summary: "{{ $value | humanize }} requests a second are not carried out, or not known to be"
          action: "Look at the acceptors: synod_vote_duration_seconds, and the disk or the table service behind them."
      # Readers of events and of witnessed receipts wait by design.
      - alert: SynodIsSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(synod_gateway_request_duration_seconds_bucket{kind!~"read-events|read-blocks|prove-witnessed"}[5m]))) > 1
        for: 5m
        annotations:
          summary: "One request of a hundred takes {{ $value | humanizeDuration }} or longer"
          action: "Compare synod_vote_duration_seconds (storage) with synod_shard_waiting (too much work)."
      - alert: SynodAcceptorFails
        expr: sum by (acceptor) (rate(synod_vote_duration_seconds_count{answered="false"}[5m])) > 0
        for: 5m
        annotations:
          summary: "Acceptor {{ $labels.acceptor }} fails: one more, and blocks may have no majority"
          action: "Free its disk, bring it back, or replace it: synod status says how."
      - alert: SynodClockIsOff
        expr: max(abs(synod_shard_time_ahead_seconds)) > 10
        for: 1m
        annotations:
          summary: "The ledger's time and the clock differ by {{ $value | humanizeDuration }}"
          action: "Set the machine's clock, or run `synod clock accept` if it is right and ahead."
      - alert: SynodDiskIsNearlyFull
        expr: min without (use) (synod_disk_free_bytes / synod_disk_size_bytes) < 0.1
        for: 1m
        annotations:
          summary: "Only {{ $value | humanizePercentage }} of the disk of {{ $labels.path }} on {{ $labels.instance }} is free"
          action: "Enlarge the disk or free some space. Writes fail when it is full."
      - alert: SynodStateFillsMemory
        expr: synod_state_share >= 0.7
        for: 1m
        annotations:
          summary: "State takes {{ $value | humanizePercentage }} of its limit on {{ $labels.instance }}"
          action: "synod status names the largest ledger. End its pending transactions or add memory: near the limit, new state is refused."
      # For hourly backups. The minimum counts, because only the node that runs a backup records it.
      - alert: SynodBackupIsOverdue
        expr: min(synod_backup_age_seconds) > 2 * 3600 or absent(synod_backup_age_seconds)
        for: 1h
        annotations:
          summary: "There is no complete backup from the last three hours"
          action: "Read the last message of synod backup, and run it again."
      # Automatic renewals come when a third of the lifetime is left.
      - alert: SynodCertificateExpires
        expr: synod_certificate_remaining_seconds < clamp_max(synod_certificate_lifetime_seconds / 6, 30 * 86400)
        for: 5m
        annotations:
          summary: "The TLS certificate of {{ $labels.instance }} has {{ $value | humanizeDuration }} left"
          action: "Renew the files of --certificate. No restart is needed."
  - name: synod-background
    rules:
      - alert: SynodMendingFails
        expr: synod_background_trouble{work="mending"} > 0
        for: 10m
        annotations:
          summary: "Vote repair has stopped"
          action: "synod status says why."
      - alert: SynodCheckFails
        expr: synod_background_trouble{work="check"} > 0
        for: 1h
        annotations:
          summary: "The weekly check does not end"
          action: "synod status says why."
      - alert: SynodChangeStands
        expr: synod_background_trouble{work="change"} > 0
        for: 5m
        annotations:
          summary: "The change of the acceptors is stalled"
          action: "synod status says why."
      - alert: SynodRetiredAcceptor
        expr: synod_background_trouble{work="retired"} > 0
        for: 1h
        annotations:
          summary: "A retired acceptor may keep erased metadata"
          action: "synod status says why."
      - alert: SynodSnapshotsFail
        expr: synod_background_trouble{work="snapshots"} > 0
        for: 10m
        annotations:
          summary: "Snapshots are not saved, so the next start takes longer"
          action: "synod status says why."
      - alert: SynodCheckpointsFail
        expr: synod_background_trouble{work="checkpoints"} > 0
        for: 10m
        annotations:
          summary: "Checkpoints are not kept beside the votes"
          action: "synod status says why."
      - alert: SynodHoldsFail
        expr: synod_background_trouble{work="holds"} > 0
        for: 5m
        annotations:
          summary: "Holds of transactions across shards are not resolved"
          action: "synod status says why."
      - alert: SynodFollowingFails
        expr: synod_background_trouble{work="following"} > 0
        for: 5m
        annotations:
          summary: "Blocks are not copied"
          action: "synod status says why."
      - alert: SynodFollowerIsSilent
        expr: synod_copy_silence_seconds > 120 or (synod_copy_evidence offset 1h unless synod_copy_evidence)
        for: 1m
        annotations:
          summary: "The follower {{ $labels.instance }} gets no answers from a source, or has ended"
          action: "synod status of the follower says why."
      # For a Prometheus that scrapes one service and its followers.
      - alert: SynodFollowerIsBehind
        expr: synod_copy_height < on (shard) group_left max by (shard) (synod_shard_height offset 5m)
        for: 5m
        annotations:
          summary: "The follower {{ $labels.instance }} is more than five minutes behind in {{ $labels.shard }}"
          action: "A promotion would lose these blocks. Look at its disk and its network."
      - alert: SynodFollowerHasBacklog
        expr: synod_copy_backlog_seconds > 300
        for: 1m
        annotations:
          summary: "The follower {{ $labels.instance }} is more than five minutes behind in sleeping ledgers"
          action: "A promotion would lose their new blocks. synod status of the follower says how many wait."
      - alert: SynodFollowerHasEvidence
        expr: synod_copy_evidence > 0
        annotations:
          summary: "A source has another history than the follower {{ $labels.instance }}"
          action: "Keep the follower's directory. synod status of the follower shows both checkpoints."
      - alert: SynodMayBeReplaced
        expr: synod_background_trouble{work="fencing"} > 0
        for: 1m
        annotations:
          summary: "Another service may have taken this one's place"
          action: "synod status says why. Only one of them may take writes."
      - alert: SynodWitnessFails
        expr: synod_background_trouble{work="witnesses"} > 0
        for: 10m
        annotations:
          summary: "A witness does not cosign, or has seen another history"
          action: "synod status says why."
      - alert: SynodDeletionStands
        expr: synod_background_trouble{work="deletion"} > 0
        for: 10m
        annotations:
          summary: "The deletion of a ledger is not complete"
          action: "synod status names the ledger, and the acceptors that still have its blocks."
      - alert: SynodBackupIsIncomplete
        expr: synod_background_trouble{work="backup"} > 0
        for: 10m
        annotations:
          summary: "The backup lacks a key, or retains erased data"
          action: "synod status says why."
      - alert: SynodLedgersDoNotWake
        expr: synod_background_trouble{work="sleep"} > 0
        for: 5m
        annotations:
          summary: "Sleeping ledgers are not woken for their timed work, or idle ledgers cannot sleep"
          action: "synod status says why."
      - alert: SynodExpiryIsBehind
        expr: synod_background_trouble{work="expiry"} > 0
        for: 10m
        annotations:
          summary: "Grants lapse late, or pending transactions end late"
          action: "Payments go on, and reads still count the expired amounts. synod status names the shard. Spread the expiry times."
      - alert: SynodMonitorFails
        expr: synod_background_trouble{work="monitor"} > 0
        for: 10m
        annotations:
          summary: "The gauges of disk space and backup age are out of date"
          action: "synod status and the log name the error. Restart the process if it lasts."
      - alert: SynodFailoverAtRisk
        expr: synod_background_trouble{work="cluster"} > 0
        for: 1m
        annotations:
          summary: "A silo cannot send heartbeats or place its shards, or another cluster leads them too"
          action: "synod status and the log name the cause. Stop the other cluster, or restart the process if an error lasts."
      - alert: SynodSubscriptionStopped
        expr: synod_background_trouble{work="subscriptions"} > 0
        for: 5m
        annotations:
          summary: "Grains do not get the events of a ledger"
          action: "synod subscription list names the subscription, the ledgers, and the silo whose log has the cause."
      - alert: SynodSubscriptionIsBehind
        expr: synod_background_trouble{work="backlog"} > 0
        for: 5m
        annotations:
          summary: "Grains get the events of a ledger more than a minute late"
          action: "synod subscription list shows each lag. If one grows, let the grains take many events in one call."
      - alert: SynodVotesAreMissing
        expr: synod_repair_pending > 0
        for: 1h
        annotations:
          summary: "An acceptor may lack votes"
          action: "Take no other acceptor down. synod status shows the work that is left."
      - alert: SynodStoreHasAWarning
        expr: synod_store_warning > 0
        for: 5m
        annotations:
          summary: "The index has a warning, or a database may have lost commits"
          action: "synod status and the log name the cause and the remedy."
      - alert: SynodIsNotWitnessed
        expr: synod_shard_unwitnessed_seconds > 300
        annotations:
          summary: "Entries of {{ $labels.shard }} have had no quorum of witnesses for {{ $value | humanizeDuration }}"
          action: "Payments go on, and witnessed receipts fail. synod status says why."
      - alert: SynodMemberFails
        expr: synod_background_trouble{work="members"} > 0
        for: 5m
        annotations:
          summary: "A member of a consortium is not connected, lies or has a wrong clock, or its ledger stands still"
          action: "synod status says why."
      - alert: SynodKeysAreStale
        expr: synod_background_trouble{work="keys"} > 0
        for: 5m
        annotations:
          summary: "API keys cannot be read, so they are refused"
          action: "synod status says why."
      - alert: SynodProviderIsAway
        expr: synod_background_trouble{work="tokens"} > 0
        for: 5m
        annotations:
          summary: "No token is accepted, since the provider does not answer"
          action: "synod status says why."
      # From the file of `synod mirror --metrics-file`. For a mirror that cron runs less often, raise the limit.
      - alert: SynodMirrorIsBehind
        expr: time() - synod_mirror_up_to_date_timestamp_seconds > 600
        annotations:
          summary: "The mirror of {{ $labels.ledger }} has not been up to date for ten minutes"
          action: "Read the last messages of synod mirror, and start it again if it has ended."
