listeners:
  web:
    bind: "127.0.0.1:8080"
    certificates: [{ cert: shop.pem, key: shop.key }]
    tls: { min-version: "1.3" }
hosts:
  "*":
    routes:
      - pool: api
pools:
  api:
    endpoints: ["127.0.0.1:9000"]
#> 4:5 listeners.web.certificates: requires protocol https, tcp or rate-limit, but this listener has protocol http
#> 5:5 listeners.web.tls: requires protocol https, tcp or rate-limit, but this listener has protocol http
