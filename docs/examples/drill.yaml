# One plan for failover, disaster and failback: the shop moves from east to west, and back.
# Rehearse it without changing production: headgate drill rehearse drill.yaml
from: east
to: west

services:
  shop:
    hosts: [shop.example.com]
    journeys: [buy]
    rto: 5m # recovery time objective
    rpo: 10s # recovery point objective for a disaster; a planned failover loses no writes
    peak: 400 # new connections per second that west must handle
    canary: https://shop.example.com/canary # written and read once a second to measure RTO and RPO

secrets: { password: drill.password } # files; reports hide their content

journeys: # synthetic checks
  buy:
    - name: log in
      post: https://shop.example.com/login
      headers: { Content-Type: application/json }
      body: '{"user": "drill", "password": "${password}"}'
      take: { token: { json: /token } }
    - name: order
      post: https://shop.example.com/orders
      headers: { Authorization: "Bearer ${token}" }
      expect: { status: 201 }
      take: { order: { json: /id } }
    - name: see it
      get: https://shop.example.com/orders/${order}
      headers: { Authorization: "Bearer ${token}" }
      expect: { json: { /state: paid } }

stores:
  orders:
    postgres:
      programs: /usr/lib/postgresql/15/bin
      servers:
        east: { host: 10.0.1.20, data: /var/lib/postgresql/15/main, run-by: [ssh, postgres@10.0.1.20] }
        west: { host: 10.1.1.20, data: /var/lib/postgresql/15/main, run-by: [ssh, postgres@10.1.1.20] }
      login: { user: postgres, password: postgres.password }
      pgbouncer: # clients wait during a planned failover, and see no errors
        - host: 10.2.1.30
          login: { user: pgbouncer, password: pgbouncer.password }
          databases: [shop]
          run-by: [ssh, postgres@10.2.1.30]

versions: # must be the same at both sites
  shop: { pool: shop, path: /version, take: { json: /version } }
  schema: { command: [/usr/local/bin/schema-version] }

# Steps run in order, unless they set `after`. A failure rolls the run back until the new primary has accepted its
# first write. After that, a failed step is retried.
steps:
  ask:
    confirm: Is the shop's team there?
    only: [failover, failback]
  stop-jobs: # it refers to the source site, so a disaster continues if it fails
    command: [ssh, "${source.jobs}", sudo, systemctl, stop, jobs]
    undo: [ssh, "${source.jobs}", sudo, systemctl, start, jobs]
    timeout: 20s
  fence:
    fence: orders
    requires: { lag: { orders: 5s } }
  promote:
    promote: orders
  look:
    verify: [buy]
  move:
    shift: 100%
    ensures: { journeys: [buy], for: 30s }
  start-jobs:
    command: [ssh, "${target.jobs}", sudo, systemctl, start, jobs]
    undo: [ssh, "${target.jobs}", sudo, systemctl, stop, jobs]
    rehearse: [/srv/shop/bin/jobs, --once] # runs in the sandbox instead
  rejoin:
    rejoin: orders

guards: # monitored throughout a run; one that fails for longer than `patience` rolls the run back
  - { command: [/usr/local/bin/no-alarm], patience: 2m }

sites:
  east: { variables: { jobs: 10.0.1.10 }, networks: [10.0.0.0/16] }
  west: { variables: { jobs: 10.1.1.10 }, networks: [10.1.0.0/16], names: { orders.db.internal: 10.1.1.20 } }

# For rehearsals only: the applications at west, and the responses to their external requests.
rehearse-steps: true
applications:
  shop:
    command: [/srv/shop/bin/shop, --port, "9000"]
    environment: { DATABASE: "postgresql://shop@orders.db.internal/shop" }
    ready: http://10.1.1.10:9000/healthz
answers:
  - { host: api.payments.example, path: /v1/charges, body: '{"state": "paid"}' }

blackouts:
  - { days: [fri, sat, sun], zone: Europe/Berlin }
  - { first: 2026-12-15, last: 2027-01-06 }

practice: { share: 5%, for: 10m, days: [tue], at: "10:00", within: 2h, zone: Europe/Berlin }
