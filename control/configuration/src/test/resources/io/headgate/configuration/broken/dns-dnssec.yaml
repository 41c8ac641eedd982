dns:
  bind: ["127.0.0.1:53"]
  zones:
    a.example: { name-servers: [ns.example.net], dnssec: on }
    b.example:
      name-servers: [ns.example.net]
      dnssec: { key-lifetime: 1h, parent: [a.gtld-servers.net, "192.0.2.1:0"], name-servers: [], algorithm: 13 }
#> 4:58 dns.zones.a.example.dnssec: on is text (expected: true, false or a mapping)
#> 7:31 dns.zones.b.example.dnssec.key-lifetime: 1h (expected: 24h..87600h, or none)
#> 7:44 dns.zones.b.example.dnssec.parent[0]: a.gtld-servers.net (expected: an IP address with an optional port, such as 192.0.2.1 or [2001:db8::1]:5353)
#> 7:64 dns.zones.b.example.dnssec.parent[1]: 192.0.2.1:0 (expected: an IP address with an optional port, such as 192.0.2.1 or [2001:db8::1]:5353)
#> 7:94 dns.zones.b.example.dnssec.name-servers: an empty list (expected: at least one address)
#> 7:98 dns.zones.b.example.dnssec.algorithm: unknown key (expected: key-lifetime, parent, name-servers)
