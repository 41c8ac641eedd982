listeners: { web: { bind: "127.0.0.1:8080" } }
hosts: { "*": { routes: [{ pool: a }] } }
pools:
  a: { tls: { uri-sans: [] }, endpoints: ["127.0.0.1:9000"] }
  b: { tls: { uri-sans: [api.internal, "spiffe://example.org/*", "URI:spiffe://a/b"] }, endpoints: ["127.0.0.1:9000"] }
  c: { tls: { uri-sans: ["spiffe://example.org/api"], verify: false }, endpoints: ["127.0.0.1:9000"] }
#> 4:25 pools.a.tls.uri-sans: an empty list (expected: at least one URI)
#> 5:26 pools.b.tls.uri-sans[0]: api.internal (expected: an absolute URI without wildcards, such as spiffe://example.org/api)
#> 5:40 pools.b.tls.uri-sans[1]: spiffe://example.org/* (expected: an absolute URI without wildcards, such as spiffe://example.org/api)
#> 5:66 pools.b.tls.uri-sans[2]: URI:spiffe://a/b (expected: an absolute URI without wildcards, such as spiffe://example.org/api)
#> 6:15 pools.c.tls.uri-sans: has no effect with verify: false. Remove one of the two.
