listeners:
  web:
    bind: "127.0.0.1:8080"
hosts:
  "*":
    routes:
      - pool: api
pools:
  api:
    helth: { http: / }
    endpoints: ["127.0.0.1:9000"]
#> 10:5 pools.api.helth: unknown key, did you mean health? (expected: policy, hash, persistence, protocol, tls, forward-client-certificate, proxy-protocol, health, ejection, limits, retry-budget, timeouts, slow-start, panic, when-all-down, close-when-down, error-statuses, rate-limits, follows, endpoints, drained)
