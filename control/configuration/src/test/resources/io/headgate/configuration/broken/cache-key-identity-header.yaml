listeners:
  web: { bind: "127.0.0.1:8080" }
pools:
  web: { endpoints: ["10.0.0.1:80"] }
authenticators:
  sso: { forward: { pool: web, path: /check } }
hosts:
  a.example:
    auth: sso
    headers: { request: { set: { x-name: { template: "${auth.user}" } } } }
    routes:
      - { pool: web, cache: { allow-credentials: [user], key: "${header.x-name}" } }
#> 6:19 authenticators.sso.forward.path: required key is missing
#> 12:50 hosts.a.example.routes[0].cache.allow-credentials: warning: all users share the cached responses, although the request header x-name identifies each to the endpoint. If responses differ between users, add ${auth.user} to key.
