listeners: { web: { bind: "127.0.0.1:8080" } }
hosts:
  "*":
    routes:
      - { match: { path: /a }, pool: a, persistence: { source: true } }
      - { match: { path: /b }, split: { a: 1, b: 1 }, persistence: { cookie: hg } }
pools:
  a: { endpoints: ["127.0.0.1:9000"] }
  b: { persistence: { cookie: hg }, endpoints: ["127.0.0.1:9001"] }
#> 5:41 hosts.*.routes[0].persistence: applies only to routes with split. To keep a client on one endpoint, set persistence on the pool.
#> 9:8 pools.b.persistence: route *[1] sets a cookie of the same name for its split. Rename one of the two.
