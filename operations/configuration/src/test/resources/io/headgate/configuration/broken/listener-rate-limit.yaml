listeners:
  open: { bind: "0.0.0.0:8081", protocol: rate-limit, domains: { shop: [{ descriptor: [a], limit: client }] } }
  none: { bind: "127.0.0.1:8082", protocol: rate-limit, pool: api, client-ca: shop.pem, http2: true }
  odd:
    bind: "127.0.0.1:8083"
    protocol: rate-limit
    domains:
      shop:
        - { descriptor: [a=1, b], limit: client }
        - { descriptor: [a=1, b], limit: client }
        - { descriptor: [a, b], limit: client }
        - { descriptor: [=1, b], limit: client }
        - { descriptor: [], limit: clent }
        - { descriptor: [b], limit: logins }
      blog: []
  web: { bind: "127.0.0.1:8084", domains: {} }
limits:
  client: { rate: 5/s }
  logins: { rate: 5/m, burst: 5, count: [401] }
#> 2:17 listeners.open.bind: 0.0.0.0:8081 (expected: a loopback address, such as 127.0.0.1:8081, or trusted-proxies or client-ca beside it)
#> 3:9 listeners.none.domains: missing (expected: a value, it is required)
#> 3:57 listeners.none.pool: on a listener with protocol rate-limit (expected: protocol tcp or udp)
#> 3:68 listeners.none.client-ca: without certificates (expected: the one that clients are shown)
#> 3:89 listeners.none.http2: on a listener with protocol rate-limit (expected: protocol http or https)
#> 10:25 listeners.odd.domains.shop[1].descriptor: the same as at line 9 (expected: each once)
#> 11:13 listeners.odd.domains.shop[2].descriptor: 2 entries without a value (expected: 1, as limit client has key client)
#> 12:26 listeners.odd.domains.shop[3].descriptor[0]: =1 (expected: NAME or NAME=VALUE, such as remote_address or generic_key=login)
#> 13:25 listeners.odd.domains.shop[4].descriptor: an empty list (expected: at least one entry)
#> 13:36 listeners.odd.domains.shop[4].limit: no limit clent, did you mean client? (expected: client, logins)
#> 14:25 listeners.odd.domains.shop[5].descriptor: the same as at line 12 (expected: each once)
#> 15:13 listeners.odd.domains.blog: an empty list (expected: at least one descriptor)
#> 16:34 listeners.web.domains: on a listener with protocol http (expected: protocol rate-limit)
