listeners:
  web:
    bind: "127.0.0.1:8443"
    protocol: https
    certificates: [{ cert: shop.pem, key: shop.key }]
    tls: { issuer: local, alpn: [h2] }
    access: { allow: [10.0.0.0/8] }
  bare: { bind: "127.0.0.1:1", protocol: tcp, pool: api, tls: { names: [db.example.com] } }
  nameless: { bind: "127.0.0.1:2", protocol: tcp, pool: api, tls: { issuer: local, alpn: ["a b"] } }
  any: { bind: "127.0.0.1:3", protocol: tcp, pool: api, tls: { issuer: locl, names: ["*"] } }
  kernel: { bind: "127.0.0.1:4", protocol: tcp, data-plane: nat, pool: api, tls: {}, access: { deny: [all] } }
  dns: { bind: "127.0.0.1:5", protocol: udp, pool: api, tls: {}, access: { allow: [10.0.0.1/8] } }
hosts:
  "*":
    routes:
      - pool: api
pools:
  api:
    tls: {}
    endpoints: ["127.0.0.1:9000"]
#> 6:12 listeners.web.tls.issuer: requires protocol tcp. For https, set tls on the hosts.
#> 6:27 listeners.web.tls.alpn: requires protocol tcp. For https, http2 selects the protocols.
#> 7:5 listeners.web.access: requires protocol tcp or udp, but this listener has protocol https
#> 8:3 listeners.bare: this listener has tls but no certificate. Add certificates, or tls.issuer and tls.names.
#> 8:65 listeners.bare.tls.names: requires issuer, such as letsencrypt or local
#> 9:69 listeners.nameless.tls.issuer: requires names. List the names that get certificates there.
#> 9:91 listeners.nameless.tls.alpn[0]: a b (expected: an ALPN protocol name, such as postgresql or mqtt)
#> 10:72 listeners.any.tls.issuer: unknown issuer locl, did you mean local? (expected: letsencrypt, letsencrypt-staging, local)
#> 10:86 listeners.any.tls.names[0]: * (expected: a name such as db.example.com or *.example.com)
#> 11:77 listeners.kernel.tls: requires data-plane proxy. With data-plane nat, the kernel forwards packets and Headgate does not see them.
#> 11:86 listeners.kernel.access: requires data-plane proxy. With data-plane nat, the kernel forwards packets and Headgate does not see them.
#> 12:57 listeners.dns.tls: requires protocol https, tcp or rate-limit, but this listener has protocol udp
#> 12:84 listeners.dns.access.allow[0]: 10.0.0.1/8 (expected: a network address, with all bits after the first 8 set to zero)
#> 19:5 pools.api.tls: udp listener dns uses this pool and forwards packets unchanged. Remove tls.
