listeners:
  first: { bind: "127.0.0.1:1", protocol: tcp, pool: api, tls: { issuer: local, names: [db.example.com] } }
  second:
    bind: "127.0.0.1:2"
    protocol: tcp
    pool: api
    tls: { issuer: letsencrypt, names: [db.example.com, mq.example.com, db.internal] }
pools:
  api:
    endpoints: ["127.0.0.1:9000"]
#> 7:40 listeners.second.tls.names: db.example.com already gets its certificate from issuer local. Use the same issuer, or another name.
#> 7:40 listeners.second.tls.names: no challenge of issuer letsencrypt can be answered for mq.example.com. http-01 requires a listener with protocol http; tls-alpn-01 requires a listener with protocol https; dns-01 requires the name in dns.zones, or the issuer's dns.delegated-to or dns.command.
#> 7:40 listeners.second.tls.names: issuer letsencrypt cannot certify db.internal: Let's Encrypt certifies only names in public domains. Use issuer: local for a certificate from Headgate's own CA.
