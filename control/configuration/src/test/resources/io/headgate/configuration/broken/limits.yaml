listeners:
  web:
    bind: "127.0.0.1:8080"
limits:
  a: { burst: 5 }
  b: { rate: 100 }
  c: { rate: 0/s, burst: 0 }
  d: { rate: 100/w }
  e: { rate: 5/s, key: hedaer:x-key }
  f: { rate: 5/s, key: "header:x key" }
  g: { rate: 5/s, key: "path:/users" }
  h: { rate: 5/s, key: [] }
  i: { rate: 5/s, key: [client, host], overrides: { x: { rate: 1/s } } }
  j: { rate: 5/s, overrides: { partner: { rate: 1/s }, "192.0.2.1": { rate: 5 } } }
  k: { rate: 5/s, scope: global, overrides: { "192.0.2.1": { rate: 1/s } } }
  l: { rate: 5/s, exempt: ["10.0.0.1/8"], count: [99], ban: 0s }
  m: { rate: 5/s, ban: 1m, max-wait: 1s, max-waiting: 0 }
  n: { rate: 5/s, away: hold }
hosts:
  "*":
    routes:
      - pool: api
        limits: [a, nn]
      - match: { path: /b }
        pool: api
        limits: [a, a]
      - match: { path: /c }
        respond: { body: c }
        limits: [a]
pools:
  api:
    rate-limits: [n, missing]
    endpoints: ["127.0.0.1:9000"]
#> 5:6 limits.a.rate: required key is missing
#> 6:14 limits.b.rate: 100 is a number (expected: a rate such as 100/s, 30/m, 1000/h, 1/d or 10/30s, with a number in 1..10000000 and a period of at most 30d; or 0, or unlimited)
#> 7:14 limits.c.rate: 0/s (expected: a rate such as 100/s, 30/m, 1000/h, 1/d or 10/30s, with a number in 1..10000000 and a period of at most 30d; or 0, or unlimited)
#> 7:26 limits.c.burst: 0 (expected: 1..10000000)
#> 8:14 limits.d.rate: 100/w (expected: a rate such as 100/s, 30/m, 1000/h, 1/d or 10/30s, with a number in 1..10000000 and a period of at most 30d; or 0, or unlimited)
#> 9:24 limits.e.key: hedaer:x-key (expected: one of client, host, route, all, header:NAME, cookie:NAME, query:NAME, path:/TEMPLATE, user, claim:NAME, map:NAME)
#> 10:24 limits.f.key: header:x key (expected: a name after the colon: up to 128 letters, digits and !#$%&'*+-.^_`|~)
#> 11:24 limits.g.key: path:/users (expected: a template with at least one name in braces, such as path:/users/{user})
#> 12:24 limits.h.key: an empty list (expected: at least one key part)
#> 13:51 limits.i.overrides: requires a key with a single part, but this limit's key has several
#> 14:32 limits.j.overrides.partner: partner (expected: a client IP address, such as 192.0.2.10)
#> 14:77 limits.j.overrides.192.0.2.1.rate: 5 is a number (expected: a rate such as 100/s, 30/m, 1000/h, 1/d or 10/30s, with a number in 1..10000000 and a period of at most 30d; or 0, or unlimited)
#> 16:28 limits.l.exempt[0]: 10.0.0.1/8 (expected: a network address, with all bits after the first 8 set to zero)
#> 16:51 limits.l.count[0]: 99 (expected: 200..599)
#> 16:61 limits.l.ban: 0s (expected: 1s..24h)
#> 17:28 limits.m.max-wait: cannot be combined with ban. Remove one of the two.
#> 17:55 limits.m.max-waiting: 0 (expected: 1..100000)
#> 18:19 limits.n.away: warning: has no effect on a per-node limit. Remove it, or set scope: global.
#> 23:21 hosts.*.routes[0].limits[1]: unknown limit nn, did you mean n? (expected: a, b, c, d, e, f, g, h, i, j, k, l, m, n)
#> 26:17 hosts.*.routes[1].limits: the list has the same limit twice. Remove the duplicate.
#> 32:22 pools.api.rate-limits[1]: unknown limit missing (expected: a, b, c, d, e, f, g, h, i, j, k, l, m, n)
