listeners: { web: { bind: "127.0.0.1:8080" } }
hosts: { "*": { routes: [{ pool: a }] } }
pools:
  a:
    endpoints:
      - { srv: "_http._tcp.example.com:80" }
      - { srv: _http._tcp.example.com, weight: 2 }
      - { srv: _HTTP._tcp.example.com. }
      - { srv: b.example.com, address: "127.0.0.1:9000" }
      - { srv: c.example.com, health-port: 9001 }
#> 6:16 pools.a.endpoints[0].srv: _http._tcp.example.com:80 (expected: a DNS name without a port, such as _http._tcp.example.com)
#> 7:40 pools.a.endpoints[1].weight: does not apply to srv, whose records have their own weights. Remove it.
#> 8:9 pools.a.endpoints[2]: _http._tcp.example.com is already in this pool, at line 7
#> 9:11 pools.a.endpoints[3].srv: cannot be combined with address (expected: only one of address, srv)
#> 10:9 pools.a.endpoints: c.example.com has a health-port, but the pool has no health check. Add health to the pool.
