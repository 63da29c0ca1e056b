# Run with: promtool test rules monitoring/alarms.test.yaml
rule_files: [alarms.yaml]
evaluation_interval: 15s

tests:
  - name: A region is down when none of its nodes answers
    interval: 15s
    input_series:
      - series: up{job="region-node", region="east", instance="a"}
        values: 1+0x4 0+0x30
      - series: up{job="region-node", region="east", instance="b"}
        values: 0+0x35
      - series: up{job="region-node", region="west", instance="c"}
        values: 1+0x35
    alert_rule_test:
      - alertname: BoxofficeRegionDown
        eval_time: 1m
      - alertname: BoxofficeRegionDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: { region: east, severity: critical }
            exp_annotations: { summary: No node of east answers }

  - name: A single arbiter is down, and another one only restarts
    interval: 15s
    input_series:
      - series: up{job="arbiter", instance="a"}
        values: 1 0+0x10
      - series: up{job="arbiter", instance="b"}
        values: 1+0x6 0 0 1
    alert_rule_test:
      - alertname: BoxofficeArbiterDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: { instance: a, severity: critical }
            exp_annotations: { summary: The arbiter at a does not answer }

  - name: An unsafe setting is named unless its risk is accepted
    interval: 1m
    input_series:
      - series: boxoffice_unsafe_setting{region="east", setting="fsync", effect="stops_sales"}
        values: 1+0x70
      - series: boxoffice_unsafe_setting{region="west", setting="appendfsync", effect="warning"}
        values: 1+0x70
      - series: boxoffice_unsafe_setting{region="south", setting="fsync", effect="accepted"}
        values: 1+0x70
    alert_rule_test:
      - alertname: BoxofficeUnsafeSetting
        eval_time: 1m
        exp_alerts:
          - exp_labels: { region: east, setting: fsync, severity: critical }
            exp_annotations: { summary: Nodes of east sell nothing because of fsync }
      - alertname: BoxofficeDurabilityReduced
        eval_time: 30m
      - alertname: BoxofficeDurabilityReduced
        eval_time: 65m
        exp_alerts:
          - exp_labels: { region: west, setting: appendfsync, severity: warning }
            exp_annotations: { summary: "A failure in west could lose data, see appendfsync" }

  # In the west as many buyers wait, but the allocator decides others. In the south, all of them are
  # in the deferred queue. In the north, the sale is paused.
  - name: A queue is stalled when nothing is decided
    interval: 15s
    input_series:
      - series: boxoffice_queue_waiting_reservations{region="east", concert="spring"}
        values: 500+0x40
      - series: boxoffice_waitlist_reservations{region="east", concert="spring"}
        values: 100+0x40
      - series: boxoffice_tickets_available{region="east", concert="spring"}
        values: 20+0x40
      - series: boxoffice_allocator_decided_total{region="east"}
        values: 900+0x40
      - series: boxoffice_queue_waiting_reservations{region="west", concert="spring"}
        values: 500+0x40
      - series: boxoffice_waitlist_reservations{region="west", concert="spring"}
        values: 100+0x40
      - series: boxoffice_tickets_available{region="west", concert="spring"}
        values: 20+0x40
      - series: boxoffice_allocator_decided_total{region="west"}
        values: 900+50x40
      - series: boxoffice_queue_waiting_reservations{region="south", concert="spring"}
        values: 100+0x40
      - series: boxoffice_waitlist_reservations{region="south", concert="spring"}
        values: 100+0x40
      - series: boxoffice_tickets_available{region="south", concert="spring"}
        values: 20+0x40
      - series: boxoffice_queue_waiting_reservations{region="north", concert="spring"}
        values: 500+0x40
      - series: boxoffice_waitlist_reservations{region="north", concert="spring"}
        values: 100+0x40
      - series: boxoffice_tickets_available{region="north", concert="spring"}
        values: 0+0x40
    alert_rule_test:
      - alertname: BoxofficeQueueStalled
        eval_time: 1m
      - alertname: BoxofficeQueueStalled
        eval_time: 8m
        exp_alerts:
          - exp_labels: { region: east, severity: critical }
            exp_annotations:
              summary: Buyers wait in east, tickets are available, nobody gets any

  - name: Nothing is paid
    interval: 15s
    input_series:
      - series: boxoffice_tickets_held_total{region="east", concert="spring"}
        values: 0+10x120
      - series: boxoffice_tickets_sold_total{region="east", concert="spring"}
        values: 0+0x120
    alert_rule_test:
      - alertname: BoxofficeNothingPaid
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: Buyers get tickets on hold, and nobody has paid for 15 minutes

  - name: One paid order is enough
    interval: 15s
    input_series:
      - series: boxoffice_tickets_held_total{region="east", concert="spring"}
        values: 0+10x120
      - series: boxoffice_tickets_sold_total{region="west", concert="spring"}
        values: 0+1x120
    alert_rule_test:
      - alertname: BoxofficeNothingPaid
        eval_time: 25m

  # In the south, which drains, only health checks fail. The north has few buyers, and half of their
  # requests fail. In the centre, the only request of the night fails.
  - name: A tenth of the requests fails
    interval: 15s
    input_series:
      - series: boxoffice_http_requests_total{region="east", route="join", status="2xx"}
        values: 0+1800x60
      - series: boxoffice_http_requests_total{region="east", route="join", status="5xx"}
        values: 0+200x60
      - series: boxoffice_http_requests_total{region="west", route="join", status="2xx"}
        values: 0+19800x60
      - series: boxoffice_http_requests_total{region="west", route="join", status="5xx"}
        values: 0+200x60
      - series: boxoffice_http_requests_total{region="south", route="health", status="5xx"}
        values: 0+60x60
      - series: boxoffice_http_requests_total{region="south", route="other", status="2xx"}
        values: 0+1x60
      - series: boxoffice_http_requests_total{region="north", route="other", status="2xx"}
        values: 0+1x60
      - series: boxoffice_http_requests_total{region="north", route="other", status="5xx"}
        values: 0+1x60
      - series: boxoffice_http_requests_total{region="centre", route="other", status="5xx"}
        values: 0+0x25 1+0x34
    alert_rule_test:
      - alertname: BoxofficeRequestsFail
        eval_time: 10m
        exp_alerts:
          - exp_labels: { region: east, severity: critical }
            exp_annotations: { summary: More than 5 % of the requests to east fail }
          - exp_labels: { region: north, severity: critical }
            exp_annotations: { summary: More than 5 % of the requests to north fail }

  # The west lost single reports.
  - name: A region has no contact with the arbiters
    interval: 15s
    input_series:
      - series: boxoffice_quota_sync_failures_total{region="east"}
        values: 0+1x60
      - series: boxoffice_quota_syncs_total{region="east"}
        values: 100+0x60
      - series: boxoffice_quota_sync_failures_total{region="west"}
        values: 0+1x60
      - series: boxoffice_quota_syncs_total{region="west"}
        values: 100+15x60
    alert_rule_test:
      - alertname: BoxofficeArbitersUnreachable
        eval_time: 10m
        exp_alerts:
          - exp_labels: { region: east, severity: critical }
            exp_annotations: { summary: No tickets can move to or from east }

  # The west refuses a request every 15 seconds.
  - name: Nodes refuse requests
    interval: 15s
    input_series:
      - series: boxoffice_http_refused_total{region="east", kind="join"}
        values: 0+150x60
      - series: boxoffice_http_refused_total{region="west", kind="join"}
        values: 0+1x60
    alert_rule_test:
      - alertname: BoxofficeRequestsRefused
        eval_time: 10m
        exp_alerts:
          - exp_labels: { region: east, severity: critical }
            exp_annotations: { summary: The nodes of east are full and refuse requests }

  # A tenth of the joins is slow in the east, a thousandth in the west. The south has one slow join
  # every 15 seconds, and no others.
  - name: Joins are slow
    interval: 15s
    input_series:
      - series: boxoffice_http_requests_total{region="east", route="join"}
        values: 0+1000x60
      - series: boxoffice_http_request_duration_seconds_bucket{region="east", route="join", le="1"}
        values: 0+900x60
      - series: boxoffice_http_request_duration_seconds_bucket{region="east", route="join", le="5"}
        values: 0+1000x60
      - series: boxoffice_http_request_duration_seconds_bucket{region="east", route="join", le="+Inf"}
        values: 0+1000x60
      - series: boxoffice_http_requests_total{region="west", route="join"}
        values: 0+1000x60
      - series: boxoffice_http_request_duration_seconds_bucket{region="west", route="join", le="1"}
        values: 0+999x60
      - series: boxoffice_http_request_duration_seconds_bucket{region="west", route="join", le="5"}
        values: 0+1000x60
      - series: boxoffice_http_request_duration_seconds_bucket{region="west", route="join", le="+Inf"}
        values: 0+1000x60
      - series: boxoffice_http_requests_total{region="south", route="join"}
        values: 0+1x60
      - series: boxoffice_http_request_duration_seconds_bucket{region="south", route="join", le="5"}
        values: 0+1x60
      - series: boxoffice_http_request_duration_seconds_bucket{region="south", route="join", le="+Inf"}
        values: 0+1x60
    alert_rule_test:
      - alertname: BoxofficeJoinsSlow
        eval_time: 12m
        exp_alerts:
          - exp_labels: { region: east, severity: warning }
            exp_annotations:
              summary: One of 100 buyers waits over a second to join the queue in east

  # West's count is old.
  - name: A void ticket was admitted
    interval: 1m
    input_series:
      - series: boxoffice_tickets_admitted_void_total{region="east"}
        values: 0 0 1 1
      - series: boxoffice_tickets_admitted_twice_total{region="west"}
        values: 2 2 2 2
    alert_rule_test:
      - alertname: BoxofficeWrongAdmission
        eval_time: 3m
        exp_alerts:
          - exp_labels: { region: east, severity: warning }
            exp_annotations: { summary: A guest entered with a used or void ticket of east }

  - name: Tickets are not copied
    interval: 15s
    input_series:
      - series: boxoffice_ticket_copies_age_seconds{region="south", of="east"}
        values: 1+15x20
      - series: boxoffice_ticket_copies_age_seconds{region="west", of="south"}
        values: 1+0x20
      - series: boxoffice_backup_region_reachable{region="west"}
        values: 0+0x20
      - series: boxoffice_backup_region_reachable{region="south"}
        values: 1+0x20
      - series: boxoffice_tickets_unreadable_total{region="south"}
        values: 1+0x20
    alert_rule_test:
      - alertname: BoxofficeTicketCopiesOld
        eval_time: 3m
        exp_alerts:
          - exp_labels: { region: south, of: east, severity: critical }
            exp_annotations: { summary: The copies of the tickets of east in south are old }
      - alertname: BoxofficeNoBackupRegion
        eval_time: 3m
        exp_alerts:
          - exp_labels: { region: west, severity: warning }
            exp_annotations: { summary: No region copies the tickets of west }
      - alertname: BoxofficeTicketUnreadable
        eval_time: 3m
        exp_alerts:
          - exp_labels: { region: south, severity: warning }
            exp_annotations: { summary: A ticket in the database of south is damaged }

  - name: A concert is halted
    interval: 15s
    input_series:
      - series: boxoffice_halted_concerts{region="east"}
        values: 1+0x20
      - series: boxoffice_halted_concerts{region="west"}
        values: 0+0x20
    alert_rule_test:
      - alertname: BoxofficeConcertHalted
        eval_time: 2m
        exp_alerts:
          - exp_labels: { region: east, severity: critical }
            exp_annotations: { summary: A concert in east sells nothing until an operator decides }

  - name: Refunds do not arrive
    interval: 1m
    input_series:
      - series: boxoffice_open_refunds{status="failed", region="east"}
        values: 1+0x10
      - series: boxoffice_open_refunds{status="failed", region="west"}
        values: 0+0x10
      - series: boxoffice_oldest_open_refund_seconds{status="unsent", region="east"}
        values: 4000+0x10
      - series: boxoffice_oldest_open_refund_seconds{status="unsent", region="west"}
        values: 3000+0x10
      - series: boxoffice_oldest_open_refund_seconds{status="pending", region="east"}
        values: 260000+0x10
      - series: boxoffice_oldest_open_refund_seconds{status="pending", region="west"}
        values: 250000+0x10
    alert_rule_test:
      - alertname: BoxofficeRefundsFailed
        eval_time: 7m
        exp_alerts:
          - exp_labels: { region: east, severity: warning }
            exp_annotations:
              summary: Refunds of east have failed and wait for an operator
      - alertname: BoxofficeRefundsUnsent
        eval_time: 7m
        exp_alerts:
          - exp_labels: { region: east, severity: warning }
            exp_annotations:
              summary: The provider has not accepted a refund of east for an hour
      - alertname: BoxofficeRefundsPending
        eval_time: 7m
        exp_alerts:
          - exp_labels: { region: east, severity: warning }
            exp_annotations:
              summary: A refund of east is still pending after three days

  # The certificates have 29, 29 and 31 days left.
  - name: A certificate expires soon
    interval: 15s
    input_series:
      - series: boxoffice_certificate_remaining_seconds{instance="a", file="east.pem"}
        values: 2505600-15x20
      - series: boxoffice_certificate_remaining_seconds{instance="a", file="public.pem"}
        values: 2505600-15x20
      - series: boxoffice_certificate_remaining_seconds{instance="a", file="ca.pem"}
        values: 2678400-15x20
    alert_rule_test:
      - alertname: BoxofficeCertificateExpires
        eval_time: 2m
        exp_alerts:
          - exp_labels: { instance: a, file: east.pem, severity: warning }
            exp_annotations: { summary: A certificate of a expires within 30 days }

  - name: A draw waits for the winners of another region
    interval: 1m
    input_series:
      - series: boxoffice_draw_step{region="east", draw="tour"}
        values: 4+0x9
      - series: boxoffice_draw_step{region="east", draw="fair"}
        values: 4 4 5+0x7
    alert_rule_test:
      - alertname: BoxofficeDrawUnfinished
        eval_time: 6m
        exp_alerts:
          - exp_labels: { region: east, draw: tour, severity: critical }
            exp_annotations: { summary: The draw tour does not end in east }

  - name: A draw waits for a seal, the beacon or a list
    interval: 15s
    input_series:
      - series: boxoffice_draw_overdue_seconds{region="east", draw="tour", part="seal"}
        values: 0 0 5+15x8
      - series: boxoffice_draw_overdue_seconds{region="west", draw="tour", part="beacon"}
        values: 0 3 18+15x8
      - series: boxoffice_draw_overdue_seconds{region="south", draw="tour", part="lists"}
        values: 0 3 18+15x8
    alert_rule_test:
      - alertname: BoxofficeDrawNotSealed
        eval_time: 15s
      - alertname: BoxofficeDrawNotSealed
        eval_time: 30s
        exp_alerts:
          - exp_labels: { region: east, draw: tour, severity: critical }
            exp_annotations: { summary: The list of east for the draw tour is not sealed }
      - alertname: BoxofficeDrawBeaconLate
        eval_time: 30s
      - alertname: BoxofficeDrawBeaconLate
        eval_time: 1m
        exp_alerts:
          - exp_labels: { region: west, draw: tour, severity: critical }
            exp_annotations: { summary: The draw tour waits for its beacon in west }
      - alertname: BoxofficeDrawListAwaited
        eval_time: 30s
      - alertname: BoxofficeDrawListAwaited
        eval_time: 1m
        exp_alerts:
          - exp_labels: { region: south, draw: tour, severity: critical }
            exp_annotations: { summary: The draw tour waits for a list in south }

  - name: The result of a draw is not as it should be
    interval: 15s
    input_series:
      - series: boxoffice_draw_winners_fingerprint{region="east", draw="tour"}
        values: 42304413132849+0x9
      - series: boxoffice_draw_winners_fingerprint{region="west", draw="tour"}
        values: 42304413132850+0x9
      - series: boxoffice_draw_winners_fingerprint{region="east", draw="fair"}
        values: 7+0x9
      - series: boxoffice_draw_winners_fingerprint{region="west", draw="fair"}
        values: 7+0x9
      - series: boxoffice_draw_waiting_winners{region="east", draw="tour"}
        values: 900 40 0+0x7
      - series: boxoffice_draw_waiting_winners{region="west", draw="tour"}
        values: 900+0x9
      - series: boxoffice_draw_missing_lists{region="east", draw="tour"}
        values: 0+0x9
      - series: boxoffice_draw_sealed_late{region="east", draw="tour"}
        values: 0+0x9
      - series: boxoffice_draw_missing_lists{region="west", draw="tour"}
        values: 1+0x9
      - series: boxoffice_draw_sealed_late{region="west", draw="tour"}
        values: 0+0x9
    alert_rule_test:
      - alertname: BoxofficeDrawWinnersDiffer
        eval_time: 1m
        exp_alerts:
          - exp_labels: { draw: tour, severity: critical }
            exp_annotations: { summary: Regions have different winners in the draw tour }
      - alertname: BoxofficeDrawWinnersWait
        eval_time: 30s
      - alertname: BoxofficeDrawWinnersWait
        eval_time: 2m
        exp_alerts:
          - exp_labels: { region: west, draw: tour, severity: critical }
            exp_annotations: { summary: Winners of the draw tour wait for tickets in west }
      - alertname: BoxofficeDrawUnproven
        eval_time: 1m
        exp_alerts:
          - exp_labels: { region: west, draw: tour, severity: warning }
            exp_annotations: { summary: "In west, the draw tour had a late or missing list" }

  - name: the mail of a hold is late after minutes, and others after an hour
    interval: 1m
    input_series:
      - series: boxoffice_oldest_waiting_mail_seconds{kind="hold", region="east"}
        values: 0+60x9
      - series: boxoffice_oldest_waiting_mail_seconds{kind="any", region="east"}
        values: 0+60x9
      - series: boxoffice_oldest_waiting_mail_seconds{kind="any", region="west"}
        values: 3600+60x9
    alert_rule_test:
      - alertname: BoxofficeHoldMailsLate
        eval_time: 3m
      - alertname: BoxofficeHoldMailsLate
        eval_time: 6m
        exp_alerts:
          - exp_labels: { region: east, severity: critical }
            exp_annotations: { summary: Buyers in east have tickets on hold and no mail about them }
      - alertname: BoxofficeMailsLate
        eval_time: 8m
        exp_alerts:
          - exp_labels: { region: west, severity: warning }
            exp_annotations: { summary: A mail of west has waited for an hour }

  - name: A disk fills up, and that of a database elsewhere is full
    interval: 1m
    input_series:
      - series: boxoffice_disk_free_ratio{instance="a", folder="/data"}
        values: 0.2 0.14+0x7 0.04
      - series: boxoffice_urgent_finding{instance="b", kind="database_full"}
        values: _x7 1 1 1
    alert_rule_test:
      - alertname: BoxofficeDiskFull
        eval_time: 6m
      - alertname: BoxofficeDiskFilling
        eval_time: 7m
        exp_alerts:
          - exp_labels: { instance: a, folder: /data, severity: warning }
            exp_annotations: { summary: /data at a has less than 15 % free }
      - alertname: BoxofficeDiskFull
        eval_time: 9m
        exp_alerts:
          - exp_labels: { instance: a, severity: critical }
            exp_annotations: { summary: "A disk of a or of its database is full, or almost" }
          - exp_labels: { instance: b, severity: critical }
            exp_annotations: { summary: "A disk of b or of its database is full, or almost" }

  - name: A wrong clock is no unsafe setting, and a mail server fails elsewhere
    interval: 1m
    input_series:
      - series: boxoffice_urgent_finding{region="east", kind="clock"}
        values: 1 1
      - series: boxoffice_unsafe_setting{region="east", setting="clock", effect="stops_sales"}
        values: 1 1
      - series: boxoffice_urgent_finding{region="west", kind="mail"}
        values: 1 1
    alert_rule_test:
      - alertname: BoxofficeUnsafeSetting
        eval_time: 1m
      - alertname: BoxofficeClockWrong
        eval_time: 1m
        exp_alerts:
          - exp_labels: { region: east, severity: critical }
            exp_annotations: { summary: "east sells nothing, because its database's clock is wrong" }
      - alertname: BoxofficeMailServerFails
        eval_time: 1m
        exp_alerts:
          - exp_labels: { region: west, severity: critical }
            exp_annotations: { summary: The mail server accepts no mails of west }

  - name: The provider of the check for humans is silent
    interval: 1m
    input_series:
      - series: boxoffice_urgent_finding{region="east", kind="human_check"}
        values: 1 1
    alert_rule_test:
      - alertname: BoxofficeHumanCheckFails
        eval_time: 1m
        exp_alerts:
          - exp_labels: { region: east, severity: critical }
            exp_annotations: { summary: New buyers cannot pass the check for bots in east }
