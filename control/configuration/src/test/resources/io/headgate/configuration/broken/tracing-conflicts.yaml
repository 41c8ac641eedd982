tracing:
  endpoint: http://otel.example:4317/v1/traces
  protocol: grpc
  tls: { key: shop.key }
listeners:
  web: { bind: "127.0.0.1:8080" }
hosts:
  a.example: { routes: [{ respond: { status: 200 } }] }
#> 2:13 tracing.endpoint: a gRPC collector has no path. Remove the path, or protocol: grpc.
#> 4:3 tracing.tls: requires an https endpoint
#> 4:10 tracing.tls.key: requires cert
