# Alerts for problems that need immediate attention. Configure Prometheus to scrape the portal like this:
#   scrape_configs:
#     - job_name: portal
#       scheme: https
#       authorization: {credentials: "the portal's HEALTH_TOKEN"}
#       static_configs: [{targets: ["klasteris.example.org"]}]
groups:
  - name: portal
    rules:
      - alert: PortalAway
        expr: up{job="portal"} == 0
        for: 2m
        annotations:
          summary: The portal does not answer.
          todo: See “systemctl status portal-web nginx” and its log.
      - alert: PortalDatabaseAway
        expr: portal_database_up == 0
        for: 1m
        annotations:
          summary: PostgreSQL does not answer, and so no page works.
          todo: See “systemctl status postgresql”, its log and its disk.
      - alert: PortalFault
        expr: portal_check_state == 2
        for: 5m
        annotations:
          summary: "“{{ $labels.check }}” is at fault."
          todo: “portal doctor” says what it is and what to do.
      - alert: PortalBallotOverdue
        expr: portal_ballots_overdue > 0
        for: 15m
        annotations:
          summary: "{{ $value }} ballots are open after their end: founders wait for the decision."
          todo: See “beat” and “worker” in “portal doctor”.
      - alert: PortalMailWaits
        expr: portal_mail_queue_age_seconds > 1800
        for: 5m
        annotations:
          summary: Emails have been waiting for half an hour, codes to log in among them.
          todo: See “mail” and “mail_server” in “portal doctor”.
      - alert: PortalMailRefused
        expr: delta(portal_mails{status=~"failed|uncertain"}[1h]) > 20
        annotations:
          summary: The mail server refuses many emails.
          todo: The desk shows its answers (“Failed emails”).
      - alert: PortalFails
        expr: >
          sum(rate(django_http_responses_total_by_status_view_method_total{status=~"5.."}[5m]))
          > 0.02 * sum(rate(django_http_responses_total_by_status_view_method_total[5m]))
        for: 5m
        annotations:
          summary: More than one answer in fifty is a failure of ours.
          todo: Look for ERROR in the log of portal-web.
      - alert: PortalSlow
        expr: >
          histogram_quantile(0.95,
          sum by (le) (rate(django_http_requests_latency_seconds_by_view_method_bucket[10m]))) > 1
        for: 10m
        annotations:
          summary: One answer in twenty takes longer than a second.
          todo: See the processors, and which view it is.
