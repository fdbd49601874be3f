# Prometheus alert rules for replicas. List this file under `rule_files`. See replicas/operating.md.
# A service is identified by job, namespace and replica_group.
groups:
  - name: electorate
    rules:
      # Keeps one series per target, even while an upgrade changes the version label.
      - record: instance:electorate_info:one
        expr: topk by (job, instance) (1, electorate_info)

      # Also fires when all replicas have disappeared, for up to one day.
      - alert: ElectorateNoLeader
        expr: |
          group by (job, namespace, replica_group) (last_over_time(electorate_info[1d]))
          unless on (job, namespace, replica_group)
          (electorate_info and on (job, instance) electorate_leader_known == 1)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'No replica of {{ $labels.replica_group }} knows a leader'
          description: 'Run `electorate status`. A majority of the voters must be running and able to reach each other.'

      # Replicas are scraped at different times, so the old and the new leader can overlap for one scrape interval.
      - alert: ElectorateTwoLeaders
        expr: |
          count by (job, namespace, replica_group) (
            instance:electorate_info:one and on (job, instance) electorate_leading == 1
          ) > 1
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} replicas of {{ $labels.replica_group }} claim to be the leader'
          description: 'Two separate groups are running under the same name. Find out with `electorate status` which one holds the data, and stop the other. Delete no folder.'

      # The replica reports a problem (such as no connection to a majority), or no other replica can reach it.
      - alert: ElectorateReplicaOut
        expr: |
          group by (job, namespace, replica_group, replica) (
            electorate_info and on (job, instance) electorate_taking_part == 0
          )
          or
          max by (job, namespace, replica_group, replica) (
            label_replace(
              electorate_link_up * on (job, instance) group_left (replica_group) instance:electorate_info:one,
              "replica", "$1", "peer", "(.*)"
            )
          ) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.replica }} of {{ $labels.replica_group }} is not participating in the group'
          description: '`electorate status` gives the cause and the remedy. A replica that only lacks a majority needs no repair: bring the others back.'

      - alert: ElectorateNoMajority
        expr: |
          max by (job, namespace, replica_group) (
            (electorate_voters_connected / electorate_voters)
            * on (job, instance) group_left (replica_group) instance:electorate_info:one
          ) <= 0.5
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'No replica of {{ $labels.replica_group }} reaches a majority'
          description: 'Start the missing replicas, or fix the network between them.'

      # The job is broken on some replica, and the leader neither makes up for it nor waits for a former leader's lease.
      - alert: ElectorateJobNotRunning
        expr: |
          group by (job, namespace, replica_group) (
            electorate_info and on (job, instance) electorate_work_state{state=~"failed|overdue|blocked"} == 1
          )
          and
          group by (job, namespace, replica_group) (
            electorate_info
            and on (job, instance) electorate_leading == 1
            and on (job, instance) electorate_work_state{state!~"running|returned"} == 1
            unless on (job, instance) electorate_claim_wait_seconds > 0
          )
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: 'No replica of {{ $labels.replica_group }} runs the job'
          description: '`electorate status` says why each replica is unwilling to lead. Fix the cause, and restart the service.'

      # A job that the service restarts after each failure may be running at every scrape.
      - alert: ElectorateJobKeepsFailing
        expr: |
          group by (job, namespace, replica_group) (
            electorate_info and on (job, instance) increase(electorate_work_failures_total[5m]) > 0
          )
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The job of {{ $labels.replica_group }} keeps failing'
          description: '`electorate status` shows the latest error of each replica.'

      # Keeps one series per replica, even if a restart changes its address.
      - record: replica:electorate_start_time_seconds:max
        expr: |
          max by (job, namespace, replica_group, replica) (
            electorate_start_time_seconds
            * on (job, instance) group_left (replica_group, replica) instance:electorate_info:one
          )

      # A job that ends its process takes the count of failures with it. A rolling upgrade restarts each replica
      # once, and its rollback once more. The second condition ends the alert soon after the restarts end.
      - alert: ElectorateKeepsRestarting
        expr: |
          group by (job, namespace, replica_group) (changes(replica:electorate_start_time_seconds:max[1h]) > 2)
          and
          group by (job, namespace, replica_group) (changes(replica:electorate_start_time_seconds:max[10m]) > 0)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Replicas of {{ $labels.replica_group }} keep restarting'
          description: 'The job may fail in every run and end its process. The log of the service has the error.'

      - alert: ElectorateCertificateEnds
        expr: |
          min by (job, namespace, replica_group, replica) (
            electorate_certificate_left_seconds
            * on (job, instance) group_left (replica_group, replica) instance:electorate_info:one
          ) < 21 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The certificate of {{ $labels.replica }} of {{ $labels.replica_group }} expires in {{ $value | humanizeDuration }}'
          description: 'Renew the certificate or its CA. After it expires, new connections fail.'
