listeners:
  db: { bind: ":8080", protocol: tcp, pool: a, sni: { b: b, c: c, d: d, e: mysql, f: elsewhere, g: preset } }
pools:
  a: { health: { tcp: postgres }, endpoints: ["127.0.0.1:9000"] }
  b: { health: { tcp: redis, user: monitor }, endpoints: ["127.0.0.1:9000"] }
  c: { health: { tcp: [] }, endpoints: ["127.0.0.1:9000"] }
  d:
    health: { tcp: [{ hex: true }, { send: "AUTH secret", hex: true }, { send: 1234 }] }
    endpoints: ["127.0.0.1:9000"]
  mysql: { health: { tcp: true }, endpoints: ["10.0.0.1:3306"] }
  elsewhere: { health: { tcp: true, port: 9200 }, endpoints: ["10.0.0.1:3306"] }
  preset: { health: { tcp: mysql }, endpoints: ["10.0.0.1:3306"] }
#> 4:23 pools.a.health.tcp: postgres, did you mean postgresql? (expected: true, postgresql, mysql, redis, or steps such as { send: PING, expect: PONG })
#> 5:30 pools.b.health.user: applies only to tcp: postgresql and tcp: mysql
#> 6:23 pools.c.health.tcp: 0 steps (expected: 1..32)
#> 8:21 pools.d.health.tcp[0]: a required key is missing (expected: one of send, expect)
#> 8:44 pools.d.health.tcp[1].send: the text is invalid (expected: 1..512 pairs of hexadecimal digits, such as "1b00")
#> 8:80 pools.d.health.tcp[2].send: the value is not text (expected: text of 1..1024 characters, in quotes)
#> 10:12 pools.mysql.health: warning: MySQL blocks an address that keeps connecting without a handshake. If this port is MySQL's or MariaDB's, use tcp: mysql.
