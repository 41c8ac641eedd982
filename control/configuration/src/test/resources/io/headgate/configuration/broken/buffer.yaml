listeners:
  web: { bind: ":8080" }
hosts:
  "*":
    routes:
      - { match: { path: /a }, pool: app, buffer: 64KiB }
      - { match: { path: /b }, pool: app, buffer: { requests: true, response: 1 } }
      - { match: { path: /c }, respond: {}, buffer: true }
pools:
  app: { endpoints: ["10.0.0.1:80"] }
#> 6:51 hosts.*.routes[0].buffer: 64KiB is text (expected: true, off, or a mapping such as { request: true })
#> 7:53 hosts.*.routes[1].buffer.requests: unknown key, did you mean request? (expected: request, response)
#> 7:79 hosts.*.routes[1].buffer.response: 1 is a number (expected: true or false)
#> 8:45 hosts.*.routes[2].buffer: applies only to routes with pool or split
