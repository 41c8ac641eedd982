dns:
  bind: ["127.0.0.1:53"]
  zones:
    example.com:
      name-servers: [ns1.example.net]
      records:
        a: { TYPE65280: '\# 4 0a000001', TYPE1: '\# 4 c0000201', DS: "4711 13 2 00ff" }
        b: { TYPE65280: 0a000001, TYPE46: '\# 1 00', TYPE39: '\# 1 00', TYPE255: '\# 1 00', TYPES: x }
        c: { TYPE16: '\# 2 05ff', TLSA: "3 1 1", NAPTR: '1 1 s "" ""' }
#> 8:25 dns.zones.example.com.records.b.TYPE65280: TYPE65280 data: 0a000001 (expected: \# NUMBER-OF-OCTETS HEXADECIMAL-DIGITS)
#> 8:35 dns.zones.example.com.records.b.TYPE46: type: TYPE46 (expected: a non-DNSSEC type; set dnssec on the zone to have these records generated)
#> 8:73 dns.zones.example.com.records.b.TYPE255: type: TYPE255 (expected: a record type such as A or MX, or the generic form, as in TYPE65280 \# 4 0A000001)
#> 8:93 dns.zones.example.com.records.b.TYPES: type: TYPES (expected: a record type such as A or MX, or the generic form, as in TYPE65280 \# 4 0A000001)
#> 9:22 dns.zones.example.com.records.c.TYPE16: TXT string: missing or malformed (expected: wire format with uncompressed names)
#> 9:41 dns.zones.example.com.records.c.TLSA: TLSA record data is incomplete (expected: certificate data)
#> 9:57 dns.zones.example.com.records.c.NAPTR: NAPTR record data is incomplete (expected: replacement)
