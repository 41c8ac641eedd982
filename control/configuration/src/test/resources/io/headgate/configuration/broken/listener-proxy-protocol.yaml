listeners:
  a: { bind: ":8080", proxy-protocol: { required: always } }
  b: { bind: ":8081", protocol: tcp, pool: p, proxy-protocol: { from: [10.0.0.0/8], required: none } }
  c: { bind: ":8082", protocol: tcp, pool: p, proxy-protocol: { from: [balancer] }, trusted-proxies: [10.0.0.0/8] }
hosts:
  "*": { routes: [{ pool: p }] }
pools:
  p: { endpoints: ["10.0.0.1:80"] }
#> 2:39 listeners.a.proxy-protocol.from: required key is missing
#> 2:51 listeners.a.proxy-protocol.required: always (expected: one of listed, all, none)
#> 3:95 listeners.b.proxy-protocol.required: none (expected: one of listed, all)
#> 4:72 listeners.c.proxy-protocol.from[0]: balancer (expected: a network such as 10.0.0.0/8 or fd00::/8)
#> 4:85 listeners.c.trusted-proxies: requires proxy-protocol: true on a tcp listener
