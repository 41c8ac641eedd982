access-log: access.log
listeners:
  web: { bind: "127.0.0.1:8080" }
hosts:
  "*":
    access-log:
      - { path: "-", format: combine }
      - { path: "-", syslog: { address: "127.0.0.1:514" } }
      - { syslog: { address: "127.0.0.1", facility: local8, severity: warning, tag: "a b" } }
      - { path: "-", format: { template: "a\nb", escape: none } }
    routes:
      - { respond: { status: 200 }, access-log: [] }
#> 1:13 access-log: access.log (expected: off, a log such as { path: access.log }, or a list of logs)
#> 7:30 hosts.*.access-log[0].format: combine, did you mean combined? (expected: json, combined, common, caddy or { template: TEXT })
#> 8:22 hosts.*.access-log[1].syslog: cannot be combined with path (expected: only one of path, syslog)
#> 9:30 hosts.*.access-log[2].syslog.address: 127.0.0.1 (expected: host:port with port 1..65535, such as 10.0.1.10:9000, [::1]:9000 or api.internal:9000; or unix:PATH)
#> 9:53 hosts.*.access-log[2].syslog.facility: local8, did you mean local0 or local1 or local2? (expected: one of kern, user, mail, daemon, auth, intern, lpr, news, uucp, clock, authpriv, ftp, ntp, audit, alert, cron, local0, local1, local2, local3, local4, local5, local6, local7)
#> 9:71 hosts.*.access-log[2].syslog.severity: warning (expected: one of emerg, alert, crit, error, warn, notice, info, debug)
#> 9:85 hosts.*.access-log[2].syslog.tag: a b (expected: up to 32 letters, digits, _, . and -)
#> 10:42 hosts.*.access-log[3].format.template: a log line cannot contain line breaks or other control characters. To fold a long template, begin it with >- in YAML.
#> 10:58 hosts.*.access-log[3].format.escape: none (expected: one of default, json)
#> 12:49 hosts.*.routes[0].access-log: 0 logs (expected: 1..16, or off)
