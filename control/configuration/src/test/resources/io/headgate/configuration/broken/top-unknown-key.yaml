acess-log: { path: "-" }
listeners:
  web:
    bind: "127.0.0.1:8080"
hosts:
  "*":
    routes:
      - pool: api
pools:
  api:
    endpoints: ["127.0.0.1:9000"]
#> 1:1 acess-log: unknown key, did you mean access-log? (expected: sites, limits, scaling, issuers, authenticators, topics, subscriptions, data-stores, maps, dns, listeners, hosts, pools, delivery, admin, sql, access-log, outbound-proxy, anycast, tracing, cache, announce, drain, tunnel-drain and 1 more)
