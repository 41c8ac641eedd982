listeners: { web: { bind: "127.0.0.1:8080" } }
pools: { api: { endpoints: ["127.0.0.1:9000"] } }
hosts: { "*": { dns: {}, routes: [{ pool: api }] } }
dns:
  bind: ["0.0.0.0:53", "127.0.0.1:53", "127.0.0.1:53", "localhost:53"]
  rate-limit: on
  rise: 2h
  zones: { example.com: { name-servers: [ns1.example.net], ttl: 1500ms } }
#> 3:22 hosts.*.dns: the catch-all host * cannot have dns. Move it to a host with a name.
#> 5:40 dns.bind[2]: 127.0.0.1:53 is listed twice
#> 5:56 dns.bind[3]: localhost:53 (expected: an IP address and a port, such as 127.0.0.1:8080 or [::1]:8080, or :8080 for all addresses)
#> 6:15 dns.rate-limit: on (expected: off, or 1..1000000)
#> 7:9 dns.rise: 2h (expected: 0s..1h)
#> 8:65 dns.zones.example.com.ttl: 1500ms (expected: whole seconds, 0s..8760h)
