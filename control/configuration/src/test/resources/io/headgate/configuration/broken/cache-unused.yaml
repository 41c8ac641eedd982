cache: { memory: 1GiB }
listeners:
  web: { bind: "127.0.0.1:8080" }
hosts:
  a.example: { cache: true, routes: [{ respond: { status: 200 } }] }
#> 1:8 cache: warning: no response is cached. Add cache: true to a host or a route with a pool.
