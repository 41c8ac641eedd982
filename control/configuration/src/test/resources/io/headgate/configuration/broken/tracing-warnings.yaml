tracing:
  endpoint: http://otel.example:4317
  headers: { authorization: Bearer hunter2 }
  service-name: edge
  resource: { service.name: shop }
  opt-in: true
  incoming: restart
  trusted-clients: [10.0.0.0/8]
listeners:
  web: { bind: "127.0.0.1:8080" }
hosts:
  a.example: { routes: [{ respond: { status: 200 } }] }
#> 2:13 tracing.endpoint: warning: 4317 is the usual port of grpc. Set protocol: grpc, or use port 4318.
#> 3:3 tracing.headers: warning: credentials are sent unencrypted. Use an https endpoint.
#> 3:29 tracing.headers.authorization: warning: a secret here is shown with the configuration. Use { value-file: FILE } or !env.
#> 4:3 tracing.service-name: warning: replaces service.name in resource. Remove one of the two.
#> 6:11 tracing.opt-in: warning: no request is traced. Add tracing: true to a host or route.
#> 8:20 tracing.trusted-clients: warning: has no effect with incoming: restart, which ignores every traceparent
