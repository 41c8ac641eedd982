listeners:
  web:
    bind: "127.0.0.1:8080"
hosts:
  "*":
    routes:
      - pool: api
pools:
  api:
    health: { htp: /healthz }
    endpoints: ["127.0.0.1:9000"]
#> 10:15 pools.api.health.htp: unknown key, did you mean http? (expected: interval, timeout, unhealthy, healthy, status, body, host, method, headers, user, http, tcp, grpc, udp, dns, command, port, proxy-protocol, tls)
