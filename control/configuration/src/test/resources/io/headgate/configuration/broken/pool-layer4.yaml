listeners:
  web: { bind: "127.0.0.1:8080" }
  pg: { bind: "127.0.0.1:5432", protocol: tcp, pool: db }
  dns: { bind: "127.0.0.1:53", protocol: udp, pool: names }
hosts:
  "*":
    routes:
      - pool: api
pools:
  db:
    policy: maglev
    hash: header:x-user
    tls: {}
    proxy-protocol: v2
    endpoints: ["127.0.0.1:9000"]
  names:
    persistence: { cookie: hg }
    proxy-protocol: v1
    endpoints: ["127.0.0.1:9001"]
  api:
    proxy-protocol: v3
    endpoints: ["127.0.0.1:9002"]
#> 12:5 pools.db.hash: tcp listener pg uses this pool and does not parse requests. Use hash: source.
#> 17:5 pools.names.persistence: udp listener dns uses this pool and does not parse requests. Use persistence by source.
#> 18:5 pools.names.proxy-protocol: udp listener dns uses this pool, but the PROXY protocol does not work over UDP. Remove proxy-protocol.
#> 21:21 pools.api.proxy-protocol: v3, did you mean v1 or v2? (expected: one of v1, v2)
