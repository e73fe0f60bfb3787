# Alerts for Prometheus. What the metrics are: docs/operations.md, "Metrics".
groups:
  - name: synod
    rules:
      - alert: SynodShardDoesNotAnswer
        # Or nobody has it: a server that is gone has no metrics. A silo that follows a shard leads it as soon as somebody asks.
        expr: >-
          max by (shard) (synod_shard_available) < 1
          or max by (shard) (last_over_time(synod_shard_available[1h]))
          unless max by (shard) (synod_shard_available) unless max by (shard) (synod_follower_height)
        for: 1m
        annotations:
          summary: "{{ $labels.shard }} is answered for by nobody"
          action: "GET /health/ready says why; docs/operations.md has what to do."
      - alert: SynodShardTakesNoWrites
        expr: max by (shard) (synod_shard_writable) < max by (shard) (synod_shard_available)
        for: 1m
        annotations:
          summary: "{{ $labels.shard }} is read and not written"
          action: "synod status says why; docs/operations.md has what to do."
      - alert: SynodDamage
        expr: max by (shard, block) (synod_shard_damage) > 0
        annotations:
          summary: "{{ $labels.shard }}: {{ $labels.block }} is damaged and cannot be read"
          action: "synod status says which file, and what to do."
      - alert: SynodRequestsFail
        expr: sum(rate(synod_gateway_problems_total{type=~"no-quorum|outcome-unknown|overloaded|fenced|standby|stopped"}[5m])) > 0.1
        for: 5m
        annotations:
          summary: "{{ $value | humanize }} requests a second are not carried out, or not known to be"
          action: "Look at the acceptors: synod_vote_duration_seconds, and the disk or the table service behind them."
      # Whoever reads events waits for them.
      - alert: SynodIsSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(synod_gateway_request_duration_seconds_bucket{kind!="read-events"}[5m]))) > 1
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
