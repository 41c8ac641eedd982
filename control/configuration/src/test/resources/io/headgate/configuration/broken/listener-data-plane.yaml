listeners:
  web: { bind: "127.0.0.1:8080", data-plane: nat }
  pg:
    bind: "127.0.0.1:5432"
    protocol: tcp
    data-plane: nat
    pool: db
    limits: { connections: 10 }
  dns: { bind: "127.0.0.1:53", protocol: udp, data-plane: dirct, pool: db }
hosts:
  "*":
    routes:
      - respond: { status: 200 }
pools:
  db:
    policy: least-request
    proxy-protocol: v2
    endpoints: ["127.0.0.1:9000"]
#> 2:34 listeners.web.data-plane: requires protocol tcp or udp, but this listener has protocol http
#> 8:5 listeners.pg.limits: requires data-plane proxy. With data-plane nat, the kernel forwards packets and Headgate does not see them.
#> 9:59 listeners.dns.data-plane: dirct, did you mean direct? (expected: one of proxy, nat, transparent-nat, direct)
#> 16:5 pools.db.policy: tcp listener pg uses this pool and forwards in the kernel, so Headgate cannot measure load. Use maglev, random or round-robin.
#> 17:5 pools.db.proxy-protocol: tcp listener pg uses this pool and forwards in the kernel, which cannot add a PROXY header. Remove proxy-protocol.
#> 17:5 pools.db.proxy-protocol: udp listener dns uses this pool, but the PROXY protocol does not work over UDP. Remove proxy-protocol.
