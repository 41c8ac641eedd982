listeners: { web: { bind: "127.0.0.1:8080" } }
hosts: { "*": { routes: [{ respond: { body: ok } }] } }
topics: { orders: {} }
subscriptions:
  billing:
    topic: orders
    url: https://example.com/
    secret-files: []
    filter: { types: ["*.paid"], headers: { "a b": x, region: [], Tier: a, tier: b } }
    rate: unlimited
    concurrency: 1
    senders: 2
    timeout: 5m
    retry-schedule: [1h, 8d]
    max-age: 1m
    pace: { step: 0%, speed-up-below: 10% }
