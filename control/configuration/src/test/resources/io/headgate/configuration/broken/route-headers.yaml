listeners:
  web:
    bind: "127.0.0.1:8080"
hosts:
  "*":
    routes:
      - pool: api
        headers:
          request: { set: { Connection: close, host: x, "a b": c }, add: { x-a: "b\r\nc: d", X-A: e }, remove: [transfer-encoding] }
          respone: {}
pools:
  api:
    endpoints: ["127.0.0.1:9000"]
#> 9:29 hosts.*.routes[0].headers.request.set.Connection: connection is a connection or framing header, and cannot be changed
#> 9:48 hosts.*.routes[0].headers.request.set.host: the host header cannot be changed here. Use rewrite.host.
#> 9:57 hosts.*.routes[0].headers.request.set.a b: a b (expected: up to 128 letters, digits and !#$%&'*+-.^_`|~)
#> 9:81 hosts.*.routes[0].headers.request.add.x-a: b\u000d\u000ac: d (expected: up to 4096 printable ASCII characters, without line breaks or surrounding spaces)
#> 9:94 hosts.*.routes[0].headers.request.add.X-A: x-a is listed twice
#> 9:113 hosts.*.routes[0].headers.request.remove[0]: transfer-encoding is a connection or framing header, and cannot be changed
#> 10:11 hosts.*.routes[0].headers.respone: unknown key, did you mean response? (expected: request, response, success, rules)
