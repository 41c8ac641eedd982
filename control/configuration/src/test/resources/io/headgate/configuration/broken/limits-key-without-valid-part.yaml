listeners: { web: { bind: "127.0.0.1:8080" } }
hosts: { "*": { routes: [{ respond: { body: ok }, limits: [api] }] } }
limits:
  api: { rate: 1/s, key: [clients], overrides: { 192.0.2.1: { rate: 2/s } } }
#> 4:27 limits.api.key[0]: clients, did you mean client? (expected: one of client, host, route, all, header:NAME, cookie:NAME, query:NAME, path:/TEMPLATE, user, claim:NAME, map:NAME)
