name: shop
from: east
to: west
ca: root.pem # of the local CA
name-servers: ["10.0.1.5:53", "10.1.1.5:53"]

services:
  shop: { hosts: [shop.example.com, events.example.com], journeys: [order], rto: 5m, rpo: 1m }
journeys:
  order: [{ put: "https://shop.example.com/orders/drill", body: test, expect: { status: 200 } }]

stores:
  orders:
    postgres:
      guard: 15s # the write lease of the fencing agents
      programs: /usr/lib/postgresql/15/bin
      login: { user: postgres, password: postgres.password }
      copies: { user: postgres }
      servers:
        east: { host: 10.0.1.20, data: /var/lib/postgresql/east, run-by: [ssh, postgres@10.0.1.20] }
        west: { host: 10.1.1.20, data: /var/lib/postgresql/west, run-by: [ssh, postgres@10.1.1.20] }

steps:
  fence: { fence: orders }
  promote: { promote: orders } # shop.example.com moves here
  move: { shift: 100%, ensures: { journeys: [order] } } # the other hosts move here
  rejoin: { rejoin: orders, only: [failover, failback] }

# For rehearsals.
sites:
  east: { networks: [10.0.0.0/16] }
  west: { networks: [10.1.0.0/16] }
applications:
  shop: { command: [/usr/bin/python3, shop.py, west, 10.1.1.20], ready: "http://10.1.1.20:9000/healthz" }
