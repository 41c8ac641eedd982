# The hosts that tests/reference --incidents adds to shop.yaml. Their backends run at the office.
listeners:
  secure: { bind: "0.0.0.0:443", protocol: https, certificates: [{ cert: blog.pem, key: blog.key }] }

hosts:
  www.example.com:
    tls: local
    dns: { policy: failover, sites: [east, west], ttl: 5s }
    routes:
      - { name: checkout, match: { path: /checkout }, pool: checkout, timeout: 5s }
      - { name: search, match: { path: /search }, pool: search, limits: [per-customer] }
      - { name: pages, pool: pages }
  api.example.com:
    tls: local
    dns: { policy: failover, sites: [east, west], ttl: 5s }
    routes:
      - { name: account, auth: { all: [customers, { claims: { scope: { word: account } } }] }, pool: search }
  blog.example.com:
    dns: { policy: failover, sites: [east, west], ttl: 5s }
    routes: [{ name: posts, respond: { body: posts } }]

pools:
  pages:
    policy: round-robin
    health: { http: /healthz, timeout: 2s }
    endpoints: { east: ["10.3.1.10:9201", "10.3.1.10:9202", "10.3.1.10:9203"], west: ["10.3.1.10:9204"] }
  checkout:
    endpoints: { east: ["10.3.1.10:9301"], west: ["10.3.1.10:9302"] }
  search:
    endpoints: { east: ["10.3.1.10:9303"], west: ["10.3.1.10:9304"] }

authenticators:
  customers:
    jwt:
      issuer: https://login.example.com
      audience: [portal]
      jwks: http://10.3.1.10:9400/keys
      allow-http: true

limits:
  per-customer: { rate: 5/s, burst: 20, key: "header:x-api-key" }
