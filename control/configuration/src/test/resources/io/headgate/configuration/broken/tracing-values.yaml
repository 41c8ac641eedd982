tracing:
  endpoint: https://user:hunter2@otel.example
  protocol: http/json
  headers: { host: other, x-tenant: 7, x-line: "hunter2\n", api-key: { value-file: missing.key } }
  compression: zstd
  resource: { replicas: 3 }
  sample: 0.1
  incoming: trust
  trusted-clients: [10.0.0.1/8]
listeners:
  web: { bind: "127.0.0.1:8080" }
hosts:
  a.example:
    tracing: off
    routes:
      - { respond: { status: 200 }, tracing: { sample: 101%, endpoint: "http://otel.example" } }
#> 2:13 tracing.endpoint: must not contain credentials or a query. Put credentials into headers.
#> 3:13 tracing.protocol: http/json (expected: one of http/protobuf, grpc)
#> 4:14 tracing.headers.host: host (expected: a header that the exporter does not set, of letters, digits, '-', '_' and '.')
#> 4:37 tracing.headers.x-tenant: wrong type (expected: one line of up to 4096 ASCII characters in quotes, or { value-file: FILE })
#> 4:48 tracing.headers.x-line: invalid value (expected: one line of up to 4096 ASCII characters in quotes, or { value-file: FILE })
#> 4:84 tracing.headers.api-key.value-file: FOLDER/missing.key does not exist (expected: a file with the secret)
#> 5:16 tracing.compression: zstd (expected: one of none, gzip)
#> 6:25 tracing.resource.replicas: 3 is a number (expected: text in quotes: "3")
#> 7:11 tracing.sample: 0.1 is not a percentage. For this fraction of requests, write 10%.
#> 8:13 tracing.incoming: trust (expected: one of continue, restart)
#> 9:21 tracing.trusted-clients[0]: 10.0.0.1/8 (expected: a network address, with all bits after the first 8 set to zero)
#> 14:14 hosts.a.example.tracing: off is text (expected: true, false, or a mapping such as { sample: 10% })
#> 16:56 hosts.a.example.routes[0].tracing.sample: 101% (expected: a percentage with up to four decimals, 0%..100%)
#> 16:62 hosts.a.example.routes[0].tracing.endpoint: this key belongs in the top-level tracing (expected: sample, incoming, span-name, attributes)
