# Alarms on what buyers and sellers notice. docs/operations/monitoring.md says for each what to do.
# `critical` needs a person at once, `warning` within a day.
groups:
  - name: boxoffice
    rules:
      - alert: BoxofficeRegionDown
        expr: max by (region) (up{job="region-node"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No node of {{ $labels.region }} answers

      - alert: BoxofficeUnsafeSetting
        expr: |
          max by (region, setting) (
            boxoffice_unsafe_setting{effect="stops_sales", setting!="clock"}
          ) > 0
        labels: { severity: critical }
        annotations:
          summary: Nodes of {{ $labels.region }} sell nothing because of {{ $labels.setting }}

      # An hour leaves time to replace a standby.
      - alert: BoxofficeDurabilityReduced
        expr: max by (region, setting) (boxoffice_unsafe_setting{effect="warning"}) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: A failure in {{ $labels.region }} could lose data, see {{ $labels.setting }}

      - alert: BoxofficeDiskFilling
        expr: min by (instance, folder) (boxoffice_disk_free_ratio) < 0.15
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.folder }} at {{ $labels.instance }} has less than 15 % free"

      - alert: BoxofficeDiskFull
        expr: |
          count by (instance) (
            boxoffice_disk_free_ratio < 0.05 or boxoffice_urgent_finding{kind="database_full"}
          )
        labels: { severity: critical }
        annotations:
          summary: A disk of {{ $labels.instance }} or of its database is full, or almost

      - alert: BoxofficeClockWrong
        expr: max by (region) (boxoffice_urgent_finding{kind="clock"}) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.region }} sells nothing, because its database's clock is wrong"

      - alert: BoxofficeMailServerFails
        expr: max by (region) (boxoffice_urgent_finding{kind="mail"}) > 0
        labels: { severity: critical }
        annotations:
          summary: The mail server accepts no mails of {{ $labels.region }}

      - alert: BoxofficeHumanCheckFails
        expr: max by (region) (boxoffice_urgent_finding{kind="human_check"}) > 0
        labels: { severity: critical }
        annotations:
          summary: New buyers cannot pass the check for bots in {{ $labels.region }}

      # A queue entry counts until it is decided. While tickets are available, that takes seconds.
      # A sale has no available tickets during a pause or a draw.
      - alert: BoxofficeQueueStalled
        expr: |
          count by (region) (
            max by (region, concert) (
              boxoffice_queue_waiting_reservations - boxoffice_waitlist_reservations
            ) > 0
            and max by (region, concert) (boxoffice_tickets_available) > 0
          )
          unless on (region)
            sum by (region) (increase(boxoffice_allocator_decided_total[2m])) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Buyers wait in {{ $labels.region }}, tickets are available, nobody gets any

      - alert: BoxofficeNothingPaid
        expr: |
          sum(max by (region, concert) (increase(boxoffice_tickets_held_total[15m]))) > 50
          unless sum(max by (region, concert) (increase(boxoffice_tickets_sold_total[15m]))) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: Buyers get tickets on hold, and nobody has paid for 15 minutes

      # Health checks do not count: they fail while a region drains, and always at nodes without the
      # role `intake`. Ten failures are also reached at night, when few buyers are there.
      - alert: BoxofficeRequestsFail
        expr: |
          sum by (region) (rate(boxoffice_http_requests_total{route!="health", status="5xx"}[5m]))
          / sum by (region) (rate(boxoffice_http_requests_total{route!="health"}[5m])) > 0.05
          and
            sum by (region) (
              increase(boxoffice_http_requests_total{route!="health", status="5xx"}[5m])
            ) > 10
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: More than 5 % of the requests to {{ $labels.region }} fail

      - alert: BoxofficeRequestsRefused
        expr: sum by (region) (rate(boxoffice_http_refused_total[5m])) > 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The nodes of {{ $labels.region }} are full and refuse requests

      - alert: BoxofficeWrongAdmission
        expr: |
          sum by (region) (increase(boxoffice_tickets_admitted_twice_total[15m])) > 0
          or sum by (region) (increase(boxoffice_tickets_admitted_void_total[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: A guest entered with a used or void ticket of {{ $labels.region }}

      - alert: BoxofficeJoinsSlow
        expr: |
          histogram_quantile(
            0.99,
            sum by (region, le) (
              rate(boxoffice_http_request_duration_seconds_bucket{route="join"}[5m])
            )
          ) > 1
          and sum by (region) (rate(boxoffice_http_requests_total{route="join"}[5m])) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: One of 100 buyers waits over a second to join the queue in {{ $labels.region }}

      - alert: BoxofficeRefundsFailed
        expr: max by (region) (boxoffice_open_refunds{status="failed"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Refunds of {{ $labels.region }} have failed and wait for an operator

      - alert: BoxofficeRefundsUnsent
        expr: max by (region) (boxoffice_oldest_open_refund_seconds{status="unsent"}) > 3600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The provider has not accepted a refund of {{ $labels.region }} for an hour

      - alert: BoxofficeRefundsPending
        expr: max by (region) (boxoffice_oldest_open_refund_seconds{status="pending"}) > 3 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A refund of {{ $labels.region }} is still pending after three days

      # A hold lasts ten minutes by default.
      - alert: BoxofficeHoldMailsLate
        expr: max by (region) (boxoffice_oldest_waiting_mail_seconds{kind="hold"}) > 180
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Buyers in {{ $labels.region }} have tickets on hold and no mail about them

      - alert: BoxofficeMailsLate
        expr: max by (region) (boxoffice_oldest_waiting_mail_seconds{kind="any"}) > 3600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A mail of {{ $labels.region }} has waited for an hour

      - alert: BoxofficeConcertHalted
        expr: max by (region) (boxoffice_halted_concerts) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A concert in {{ $labels.region }} sells nothing until an operator decides

      - alert: BoxofficeTicketCopiesOld
        expr: min by (region, of) (boxoffice_ticket_copies_age_seconds) > 60
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The copies of the tickets of {{ $labels.of }} in {{ $labels.region }} are old

      - alert: BoxofficeNoBackupRegion
        expr: max by (region) (boxoffice_backup_region_reachable) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: No region copies the tickets of {{ $labels.region }}

      # The counter appears with its first increase, and the ticket stays uncopied.
      - alert: BoxofficeTicketUnreadable
        expr: max by (region) (boxoffice_tickets_unreadable_total) > 0
        labels: { severity: warning }
        annotations:
          summary: A ticket in the database of {{ $labels.region }} is damaged

      - alert: BoxofficeArbiterDown
        expr: max by (instance) (up{job=~".*arbiter.*"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The arbiter at {{ $labels.instance }} does not answer

      - alert: BoxofficeArbitersUnreachable
        expr: |
          sum by (region) (increase(boxoffice_quota_sync_failures_total[5m])) > 0
          unless sum by (region) (increase(boxoffice_quota_syncs_total[5m])) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No tickets can move to or from {{ $labels.region }}

      # A draw takes only minutes, so these alarms do not wait. The seal is due after half of the
      # time between the close of the entry and the beacon's round.
      - alert: BoxofficeDrawNotSealed
        expr: max by (region, draw) (boxoffice_draw_overdue_seconds{part="seal"}) > 0
        labels: { severity: critical }
        annotations:
          summary: The list of {{ $labels.region }} for the draw {{ $labels.draw }} is not sealed

      - alert: BoxofficeDrawBeaconLate
        expr: max by (region, draw) (boxoffice_draw_overdue_seconds{part="beacon"}) > 20
        labels: { severity: critical }
        annotations:
          summary: The draw {{ $labels.draw }} waits for its beacon in {{ $labels.region }}

      - alert: BoxofficeDrawListAwaited
        expr: max by (region, draw) (boxoffice_draw_overdue_seconds{part="lists"}) > 20
        labels: { severity: critical }
        annotations:
          summary: The draw {{ $labels.draw }} waits for a list in {{ $labels.region }}

      - alert: BoxofficeDrawWinnersDiffer
        expr: |
          max by (draw) (boxoffice_draw_winners_fingerprint)
          != min by (draw) (boxoffice_draw_winners_fingerprint)
        labels: { severity: critical }
        annotations:
          summary: Regions have different winners in the draw {{ $labels.draw }}

      - alert: BoxofficeDrawWinnersWait
        expr: max by (region, draw) (boxoffice_draw_waiting_winners) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Winners of the draw {{ $labels.draw }} wait for tickets in {{ $labels.region }}

      - alert: BoxofficeDrawUnfinished
        expr: max by (region, draw) (boxoffice_draw_step) == 4
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The draw {{ $labels.draw }} does not end in {{ $labels.region }}

      - alert: BoxofficeDrawUnproven
        expr: |
          max by (region, draw) (boxoffice_draw_missing_lists + boxoffice_draw_sealed_late) > 0
        labels: { severity: warning }
        annotations:
          summary: In {{ $labels.region }}, the draw {{ $labels.draw }} had a late or missing list

      # The daily renewal begins 60 days before the end.
      - alert: BoxofficeCertificateExpires
        # ACME clients renew the shop's certificate only in its last 30 days.
        expr: >-
          min by (instance, file) (boxoffice_certificate_remaining_seconds) < 30 * 86400
          unless on (instance, file)
          boxoffice_certificate_remaining_seconds{file=~".*public(.pem|/tls.crt)"} > 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: A certificate of {{ $labels.instance }} expires within 30 days
