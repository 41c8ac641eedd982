listeners: { web: { bind: "127.0.0.1:8080" } }
hosts: { "*": { routes: [{ respond: { body: ok } }] } }
topics:
  orders: { partitions: 0, max-event-size: 9MiB, retention: 400d, idempotency-window: 0s }
  clicks:
    partitions: 2
    kafka:
      brokers: [kafka, "kafka:70000"]
      topic: a/b
      tls: { key: shop.key }
      sasl: { mechanism: GSSAPI, user: headgate }
  views: { kafka: { brokers: [], sasl: { mechanism: PLAIN, user: headgate, password-file: eab.key } } }
