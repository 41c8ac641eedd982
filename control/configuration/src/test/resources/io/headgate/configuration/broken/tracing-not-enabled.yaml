listeners:
  web: { bind: "127.0.0.1:8080" }
hosts:
  a.example:
    tracing: true
    routes:
      - { match: { path: /a }, respond: { status: 200 }, tracing: { sample: 1% } }
      - { respond: { status: 200 }, tracing: false }
#> 5:14 hosts.a.example.tracing: warning: has no effect because tracing is not enabled. Add a top-level tracing key.
#> 7:67 hosts.a.example.routes[0].tracing: warning: has no effect because tracing is not enabled. Add a top-level tracing key.
