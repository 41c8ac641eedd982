listeners: { web: { bind: "127.0.0.1:8080" }, db: { bind: "127.0.0.1:5432", protocol: tcp, pool: h } }
hosts: { "*": { routes: [{ split: { a: 1, b: 1, c: 1, d: 1, e: 1, f: 1, g: 1 } }] } }
pools:
  a:
    close-when-down: true
    timeouts: { connect: 25h, idle: never, read: always }
    endpoints:
      - { address: "10.0.0.1:80", health-port: 81 }
      - { address: "10.0.0.2:80", backup: 9 }
      - { address: "10.0.0.3:80", backup: second }
  b:
    health:
      http: /
      method: HEAD
      body: ok
      tls: true
      headers: { Host: a, connection: close, "a b": c, x-a: "1", X-A: "2", x-b: "a\nb" }
    endpoints: ["10.0.0.1:80"]
  c: { health: { tcp: true, method: CONNECT }, endpoints: ["10.0.0.1:80"] }
  d: { health: { command: "check --primary" }, endpoints: ["10.0.0.1:80"] }
  e: { health: { command: [/nowhere/check], port: 81, tls: off }, endpoints: ["10.0.0.1:80"] }
  f: { health: { command: [] }, endpoints: ["10.0.0.1:80"] }
  g: { health: { command: [sh] }, endpoints: [{ address: "10.0.0.1:80", health-port: 81 }] }
  h: { proxy-protocol: v2, health: /, endpoints: [{ address: "10.0.0.1:80", health-port: 81 }] }
#> 5:5 pools.a.close-when-down: requires a health check. Add health to the pool.
#> 6:26 pools.a.timeouts.connect: 25h (expected: 10ms..24h, or none)
#> 6:37 pools.a.timeouts.idle: never (expected: a duration such as 250ms, 1.5s, 10m or 1h30m, in the range 1s..24h, or none)
#> 6:50 pools.a.timeouts.read: always (expected: a duration such as 250ms, 1.5s, 10m or 1h30m, in the range 10ms..24h, per-try or none)
#> 8:9 pools.a.endpoints: 10.0.0.1:80 has a health-port, but the pool has no health check. Add health to the pool.
#> 9:43 pools.a.endpoints[1].backup: 9 (expected: 1..8)
#> 10:43 pools.a.endpoints[2].backup: second is text (expected: true, false, or a level 1..8)
#> 15:7 pools.b.health.body: a response to HEAD has no body. Use method: GET.
#> 16:12 pools.b.health.tls: true (expected: off, or a mapping such as { verify: false })
#> 17:18 pools.b.health.headers.Host: cannot be set here. Use the check's host key.
#> 17:27 pools.b.health.headers.connection: cannot be set: Headgate manages the check's connection and body
#> 17:46 pools.b.health.headers.a b: a b (expected: a header name)
#> 17:66 pools.b.health.headers.X-A: is already set: header names are case-insensitive
#> 17:81 pools.b.health.headers.x-b: a\u000ab (expected: up to 4096 printable ASCII characters, without line breaks or surrounding spaces)
#> 19:29 pools.c.health.method: applies only to http checks, and this is a tcp check
#> 19:37 pools.c.health.method: CONNECT (expected: a method that takes a path, such as GET or OPTIONS)
#> 20:27 pools.d.health.command: check --primary is text (expected: a list of the program and its arguments, such as [/usr/local/bin/check, --primary])
#> 21:28 pools.e.health.command[0]: /nowhere/check is not an executable file
#> 21:45 pools.e.health.port: does not apply to command checks. Pass the port as an argument.
#> 21:55 pools.e.health.tls: applies only to http, tcp and grpc checks, and this is a command check
#> 22:27 pools.f.health.command: the list is empty (expected: a list of the program and its arguments, such as [/usr/local/bin/check, --primary])
#> 23:47 pools.g.endpoints: 10.0.0.1:80 has a health-port, which does not apply to command checks
#> 24:51 pools.h.endpoints: 10.0.0.1:80 has a health-port, which may not expect the pool's PROXY header. Set health.proxy-protocol to true or false.
