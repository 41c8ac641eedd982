listeners:
  web:
    bind: "127.0.0.1:8080"
hosts:
  "*":
    routes:
      - match: { path: / }
      - pol: api
pools:
  api:
    endpoints: ["127.0.0.1:9000"]
#> 7:9 hosts.*.routes[0]: a required key is missing (expected: one of pool, split, redirect, respond, drop, internal-redirect, files, publish, stats, probe)
#> 8:9 hosts.*.routes[1].pol: unknown key, did you mean pool? (expected: name, match, pool, split, redirect, respond, drop, internal-redirect, files, publish, stats, probe, limits, cost, access-log, follows, tracing, priority, rewrite, timeout, per-try-timeout, tunnel-timeout, retries, headers and 19 more)
