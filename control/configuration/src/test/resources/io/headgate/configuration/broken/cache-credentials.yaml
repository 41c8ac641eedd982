listeners:
  edge: { bind: "127.0.0.1:8443", protocol: https, certificates: [{ cert: shop.pem, key: shop.key }] }
pools:
  web: { endpoints: ["10.0.0.1:80"] }
  app: { endpoints: ["10.0.0.2:80"], protocol: uwsgi }
authenticators:
  sso: { forward: { pool: web, path: /check } }
hosts:
  shop.example.com:
    # The default is of use for the last route.
    cache: true
    routes:
      - { match: { path: /a }, pool: web, auth: sso }
      - { match: { path: /b }, pool: web, auth: sso, cache: true }
      - { match: { path: /c }, pool: web, auth: { any: [{ client: [10.0.0.0/8] }, sso] }, cache: true }
      - { match: { path: /d }, pool: web, auth: sso, cache: { allow-credentials: [user] } }
      - match: { path: /e }
        pool: web
        auth: sso
        headers: { request: { set: { x-name: { template: "${auth.user}" } } } }
        cache: { allow-credentials: [user], key: "${host}" }
      - { match: { path: /f }, pool: web, cache: { allow-credentials: [cookie], ignore-headers: [set-cookie] } }
      - match: { path: /g }
        pool: app
        cgi: { variables: { LOCALE: { template: "${cookie.lang}-${cookie.region}" } } }
        cache: { allow-credentials: [cookie], key: "${cookie.lang}" }
      - match: { path: /h }
        pool: web
        auth: sso
        cache: { allow-credentials: [user, cookie], ignore-headers: [cache-control], key: "${auth.user}" }
      - match: { path: /i }
        pool: web
        cache: { key: "${client-certificate.serial}", bypass: [{ client-certificate: { subject: CN=a } }] }
      - pool: web
  "*.shop.example.com":
    tls: { client-auth: { ca: clients.pem } }
    cache: true
    routes:
      - { match: { path: /a }, pool: web, cache: { allow-credentials: [client-certificate] } }
      - { match: { path: /b }, pool: web }
      - pool: web
#> 2:66 listeners.edge.certificates: warning: no certificate of this listener covers *.shop.example.com. Add a certificate, or set the host's tls or listeners.
#> 14:61 hosts.shop.example.com.routes[1].cache: warning: every request bypasses the cache, because auth requires a user. To cache for each user, add user to allow-credentials, and ${auth.user} to key.
#> 16:82 hosts.shop.example.com.routes[3].cache.allow-credentials: warning: all users share the cached responses. If responses differ between users, add ${auth.user} to key.
#> 21:37 hosts.shop.example.com.routes[4].cache.allow-credentials: warning: all users share the cached responses, although the request header x-name identifies each to the endpoint. If responses differ between users, add ${auth.user} to key.
#> 22:97 hosts.shop.example.com.routes[5].cache.ignore-headers: warning: with allow-credentials, ignoring set-cookie lets one client's private response reach other clients. Remove one of the two, or add the credential to key.
#> 26:37 hosts.shop.example.com.routes[6].cache.allow-credentials: warning: the CGI variable LOCALE depends on the cookie region, but all its values share the cached responses. Add ${cookie.region} to key.
#> 33:23 hosts.shop.example.com.routes[8].cache.key: warning: requests to this host never have a client certificate. Add tls.client-auth to the host or to its https listener.
#> 33:86 hosts.shop.example.com.routes[8].cache.bypass[0].client-certificate: warning: requests to this host never have a client certificate. Add tls.client-auth to the host or to its https listener.
#> 37:12 hosts.*.shop.example.com.cache: warning: every request bypasses the cache, because a client certificate is required. To cache for each client, add client-certificate to allow-credentials, and ${client-certificate.fingerprint} to key.
#> 39:71 hosts.*.shop.example.com.routes[0].cache.allow-credentials: warning: all clients share the cached responses. If responses differ between clients, add ${client-certificate.fingerprint} to key.
