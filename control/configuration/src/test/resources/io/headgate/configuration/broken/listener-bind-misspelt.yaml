listeners:
  web:
    bnd: "127.0.0.1:8080"
hosts:
  "*":
    routes:
      - pool: api
pools:
  api:
    endpoints: ["127.0.0.1:9000"]
#> 3:5 listeners.web.bnd: unknown key, did you mean bind? (expected: bind, protocol, mode, pool, data-plane, access, sni, domains, client-ca, certificates, tls, redirect-to-https, http2, header-underscores, trusted-proxies, forwarded-headers, malformed-forwarded-for, send-forwarded-host, error-pages, proxy-protocol, http3, timeouts, limits)
