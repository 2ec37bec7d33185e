# Rules for Prometheus, over what `--notify metrics=DIRECTORY` writes.
groups:
  - name: caucus
    rules:
      # Each machine that has coordinated a run keeps its file; the newest one counts.
      - record: caucus_run:latest
        expr: topk by (cluster) (1, caucus_run_seen_timestamp_seconds)
      - alert: CaucusRunUnsuccessful
        expr: caucus_run_unsuccessful == 1 and caucus_run:latest
        labels: {severity: warning}
        annotations: {summary: "The last update of {{ $labels.cluster }} did not succeed."}
      - alert: CaucusUnexpectedDowntime
        expr: caucus_service_unexpected_downtime == 1 and ignoring (service) caucus_run:latest
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.service }} went down by surprise in the update of {{ $labels.cluster }}."}
      # Runs write this, and so do the role and `caucus status --notify metrics=DIRECTORY` between runs.
      - record: caucus_services:latest
        expr: topk by (cluster) (1, caucus_services_seen_timestamp_seconds)
      - alert: CaucusServiceFailingSinceUpdate
        expr: caucus_service_failing_since_update == 1 and ignoring (service, node, run) caucus_services:latest
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.service }} has been failing on {{ $labels.node }} of {{ $labels.cluster }} since run {{ $labels.run }}; caucus status shows how to undo it."}
      # A node lifts its ban without a coordinator, so only a later `caucus status` ends this alert.
      - alert: CaucusCopyBanned
        expr: caucus_service_copy_banned == 1 and ignoring (service, node) caucus_services:latest
        for: 30m
        labels: {severity: warning}
        annotations: {summary: "The copy of {{ $labels.service }} on {{ $labels.node }} of {{ $labels.cluster }} was banned from promotion when last checked; see caucus status."}
      # Holds and exclusions are somebody's decision, and so only for information.
      - alert: CaucusUpdatesLeftOut
        expr: caucus_run_nodes_left_out{kind!~"held|excluded"} > 0 and ignoring (kind) caucus_run:latest
        labels: {severity: warning}
        annotations: {summary: "The last update of {{ $labels.cluster }} left something out ({{ $labels.kind }}); see caucus status."}
      - alert: CaucusUpdatesHeldBack
        expr: caucus_run_nodes_left_out{kind=~"held|excluded"} > 0 and ignoring (kind) caucus_run:latest
        labels: {severity: info}
        annotations: {summary: "The last update of {{ $labels.cluster }} skipped {{ $labels.kind }} packages; see caucus status."}
      - alert: CaucusNodeMarked
        expr: caucus_run_nodes_marked > 0 and caucus_run:latest
        labels: {severity: warning}
        annotations: {summary: "An update broke a node of {{ $labels.cluster }} and is held back; see caucus status."}
      # For a monthly schedule. A node without a known complete update has the timestamp 0.
      - alert: CaucusNodeNotPatched
        expr: time() - caucus_node_updated_timestamp_seconds > 40 * 86400 and ignoring (node) caucus_run:latest
        for: 1h
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.node }} of {{ $labels.cluster }} has had no complete update for 40 days; see caucus status."}
      - alert: CaucusRunNeedsAttention
        expr: caucus_run_needs_attention == 1 and caucus_run:latest
        labels: {severity: warning}
        annotations: {summary: "The update of {{ $labels.cluster }} is waiting for somebody."}
      - alert: CaucusCoordinatorSilent
        expr: caucus_run_active == 1 and time() - caucus_run:latest > 600
        labels: {severity: critical}
        annotations: {summary: "The coordinator of {{ $labels.cluster }} stopped in the middle of a run."}
      # `caucus status` of several clusters writes these; a timer should start it at least daily.
      - alert: CaucusClusterNotAnswering
        expr: caucus_cluster_answered == 0 or time() - caucus_cluster_seen_timestamp_seconds > 2 * 86400
        for: 1h
        labels: {severity: warning}
        annotations: {summary: "caucus status has no recent answer from {{ $labels.address }}."}
      - alert: CaucusClusterBehind
        expr: (caucus_cluster_behind == 1 or time() - caucus_cluster_updated_timestamp_seconds > 40 * 86400) and caucus_cluster_answered == 1
        for: 1h
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.address }} is behind with its updates; see caucus status."}
