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
#> 7:9 hosts.*.routes[0]: a required key is missing (expected: one of pool, split, redirect, respond)
#> 8:9 hosts.*.routes[1].pol: unknown key, did you mean pool? (expected: name, match, limits, priority, rewrite, timeout, per-try-timeout, retries, cors, headers, pool, split, redirect, respond)
