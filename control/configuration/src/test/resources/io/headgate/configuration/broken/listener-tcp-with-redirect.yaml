listeners:
  web:
    bind: "127.0.0.1:8080"
    protocol: tcp
    redirect-to-https: 308
    pool: api
pools:
  api:
    endpoints: ["127.0.0.1:9000"]
#> 5:5 listeners.web.redirect-to-https: requires protocol http or https, but this listener has protocol tcp
