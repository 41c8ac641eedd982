sites: # the addresses that DNS returns to clients
  east: { addresses: [10.0.1.5] }
  west: { addresses: [10.1.1.5] }
listeners:
  secure: { bind: "0.0.0.0:443", protocol: https }
dns:
  bind: [":53"] # each address of each node
  zones:
    example.com:
      name-servers: [ns1, ns2]
      records: { ns1: { A: 10.0.1.5 }, ns2: { A: 10.1.1.5 } }

data-stores:
  orders: { initial-writer: east } # named as in the drill plan

hosts:
  shop.example.com: # served by the site whose database accepts writes
    follows: orders
    tls: local
    dns: { policy: failover, sites: [east, west], ttl: 5s }
    limits: [per-key, monthly]
    routes: [{ pool: shop }]
  events.example.com: # served by either site
    tls: local
    dns: { policy: failover, sites: [east, west], ttl: 5s }
    limits: [per-key, monthly]
    routes: [{ publish: orders, access: { allow: [10.0.0.0/14] } }]

pools:
  shop:
    health: { http: /healthz }
    endpoints: { east: ["10.0.1.20:9000"], west: ["10.1.1.20:9000"] }

limits:
  per-key:
    rate: 20/s
    burst: 40
    key: header:x-api-key
    scope: global
    overrides: { crawler: { rate: 1/m, burst: 40 } }
  monthly:
    quota: 10000000/month
    key: header:x-api-key
    overrides: { trial: { quota: 5/month } }

delivery: { allow-networks: [10.3.1.10/32] }
topics: { orders: {} }
subscriptions:
  billing:
    topic: orders
    url: http://10.3.1.10:9100/
    secret-files: [billing.secret]
    retry-schedule: [5s, 10s, 30s, 1m, 1m, 10m, 1h, 12h, 24h]
