listeners:
  web:
    bind: "127.0.0.1:8080"
hosts:
  "*":
    routes:
      - pool: api
pools:
  api:
    when-all-down: useall
    error-statuses: 502
    endpoints: ["127.0.0.1:9000"]
#> 10:20 pools.api.when-all-down: useall, did you mean use-all? (expected: one of use-all, refuse)
#> 11:21 pools.api.error-statuses: 502 (expected: one of headgate, nginx, caddy)
