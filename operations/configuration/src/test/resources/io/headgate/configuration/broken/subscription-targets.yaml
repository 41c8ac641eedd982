listeners: { web: { bind: "127.0.0.1:8080" } }
hosts: { "*": { routes: [{ respond: { body: ok } }] } }
pools:
  php: { protocol: fastcgi, endpoints: ["10.0.0.1:9000"] }
  proxied: { proxy-protocol: v2, endpoints: ["10.0.0.1:9001"] }
topics: { orders: {} }
subscriptions:
  none: { topic: order }
  both: { topic: orders, url: "https://example.com", pool: proxied, path: /events }
  unknown: { topic: orders, pool: api, path: events }
  script: { topic: orders, pool: php }
  user: { topic: orders, url: "https://user:password@example.com/" }
  fragment: { topic: orders, url: "https://example.com/#a" }
  scheme: { topic: orders, url: "file:///etc/hosts" }
  secrets: { topic: orders, url: "https://example.com/", secret-files: [eab.key, missing.secret] }
