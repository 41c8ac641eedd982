listeners: { web: { bind: "127.0.0.1:8080" } }
topics: { orders: {} }
hosts:
  "*":
    routes:
      - { match: { path: /a }, publish: order }
      - { match: { path: /b }, publish: [orders] }
      - { match: { path: /c }, publish: { topics: [] } }
      - { match: { path: /d }, publish: orders, respond: { body: ok } }
