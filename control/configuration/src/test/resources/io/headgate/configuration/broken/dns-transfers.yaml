listeners: { web: { bind: "127.0.0.1:8080" } }
hosts: { "*": { routes: [{ respond: { body: hello } }] } }
dns:
  bind: ["127.0.0.1:53"]
  zones:
    example.com:
      name-servers: [ns1.example.net]
      transfers:
        open: { notify: [192.0.2.7] }
        empty: { allow: [] }
        networks: { allow: [192.0.2.1/24, ns.example.net] }
        targets: { allow: [192.0.2.7], notify: ["192.0.2.7:53", ns.example.net, "192.0.2.8:0", 0.0.0.0] }
        key: { tsig: { name: a..b, algorithm: hmac-md5 } }
    example.org: { name-servers: [ns1.example.net], transfers: {} }
#> 9:15 dns.zones.example.com.transfers.open: a required key is missing (expected: one of allow, tsig)
#> 10:25 dns.zones.example.com.transfers.empty.allow: an empty list (expected: at least one network)
#> 11:29 dns.zones.example.com.transfers.networks.allow[0]: 192.0.2.1/24 (expected: an IP address, or a network such as 192.0.2.0/24, with no bits set after the prefix)
#> 11:43 dns.zones.example.com.transfers.networks.allow[1]: ns.example.net (expected: an IP address, or a network such as 192.0.2.0/24, with no bits set after the prefix)
#> 12:49 dns.zones.example.com.transfers.targets.notify[0]: 192.0.2.7:53 is listed twice
#> 12:65 dns.zones.example.com.transfers.targets.notify[1]: ns.example.net (expected: an IP address with an optional port, such as 192.0.2.7 or [2001:db8::7]:5300)
#> 12:81 dns.zones.example.com.transfers.targets.notify[2]: 192.0.2.8:0 (expected: an IP address with an optional port, such as 192.0.2.7 or [2001:db8::7]:5300)
#> 12:96 dns.zones.example.com.transfers.targets.notify[3]: 0.0.0.0 (expected: an IP address with an optional port, such as 192.0.2.7 or [2001:db8::7]:5300)
#> 13:22 dns.zones.example.com.transfers.key.tsig.secret-file: required key is missing
#> 13:30 dns.zones.example.com.transfers.key.tsig.name: a..b (expected: a domain name, such as transfer.example.com)
#> 13:47 dns.zones.example.com.transfers.key.tsig.algorithm: hmac-md5 (expected: one of hmac-sha1, hmac-sha256, hmac-sha384, hmac-sha512)
#> 14:64 dns.zones.example.org.transfers: an empty mapping (expected: at least one named group of secondaries)
