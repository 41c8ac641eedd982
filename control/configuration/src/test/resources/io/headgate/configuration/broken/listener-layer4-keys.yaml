listeners:
  web:
    bind: "127.0.0.1:8080"
    pool: api
    sni: { shop.example.com: api }
  pg:
    bind: "127.0.0.1:5432"
    protocol: tcp
    pool: api
    http2: true
    certificates: []
    trusted-proxies: ["10.0.0.0/8"]
    timeouts: { body: 5s }
    limits: { streams: 5 }
  names:
    bind: "127.0.0.1:5433"
    protocol: tcp
    proxy-protocol: true
    sni: { "*": api, shop.example.com: api, Shop.example.com.: api, "a b": api, c: nowhere }
  nowhere:
    bind: "127.0.0.1:5434"
    protocol: tcp
  dns:
    bind: "127.0.0.1:5432"
    protocol: udp
    sni: { shop.example.com: api }
    proxy-protocol: false
    timeouts: { head: 5s }
  dns-too:
    bind: "127.0.0.1:5432"
    protocol: udp
hosts:
  "*":
    listeners: [web, pg]
    routes:
      - pool: api
pools:
  api:
    endpoints: ["127.0.0.1:9000"]
#> 4:5 listeners.web.pool: requires protocol tcp or udp, but this listener has protocol http
#> 5:5 listeners.web.sni: requires protocol tcp, but this listener has protocol http
#> 10:5 listeners.pg.http2: requires protocol http or https, but this listener has protocol tcp
#> 11:19 listeners.pg.certificates: an empty list (expected: at least one certificate)
#> 12:5 listeners.pg.trusted-proxies: requires proxy-protocol: true on a tcp listener
#> 13:17 listeners.pg.timeouts.body: requires protocol http or https, but this listener has protocol tcp
#> 14:15 listeners.pg.limits.streams: requires protocol http or https, but this listener has protocol tcp
#> 18:5 listeners.names.proxy-protocol: requires trusted-proxies. List the networks that send the PROXY header there.
#> 19:12 listeners.names.sni.*: * (expected: a name such as shop.example.com or *.example.com). The listener's pool serves all other names.
#> 19:45 listeners.names.sni.Shop.example.com.: shop.example.com is already listed at line 19
#> 19:69 listeners.names.sni.a b: a b (expected: a name such as shop.example.com or *.example.com). The listener's pool serves all other names.
#> 19:84 listeners.names.sni.c: unknown pool nowhere (expected: api)
#> 21:5 listeners.nowhere: a required key is missing (expected: one of pool, sni)
#> 24:5 listeners.dns.pool: required key is missing
#> 26:5 listeners.dns.sni: requires protocol tcp, but this listener has protocol udp
#> 27:5 listeners.dns.proxy-protocol: requires protocol http, https or tcp, but this listener has protocol udp
#> 28:17 listeners.dns.timeouts.head: requires protocol http, https or tcp, but this listener has protocol udp
#> 30:5 listeners.dns-too.pool: required key is missing
#> 34:22 hosts.*.listeners[1]: listener pg has protocol tcp, but only http and https listeners serve hosts
