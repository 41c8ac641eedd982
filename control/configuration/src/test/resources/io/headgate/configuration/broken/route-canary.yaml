listeners: { web: { bind: "127.0.0.1:8080" } }
hosts:
  "*":
    routes:
      - { match: { path: /a }, pool: api, canary: next }
      - { match: { path: /b }, split: { api: 1, next: 0, other: 0 }, canary: next }
      - { match: { path: /c }, split: { api: 90, next: 10 }, canary: next }
      - { match: { path: /d }, split: { api: 1, next: 0 }, canary: other }
      - { match: { path: /e }, split: { api: 1, next: 0 }, canary: { pool: next, steps: [50%, 5%], bake: 1s } }
      - { match: { path: /f }, split: { api: 1, next: 0 }, canary: { steps: [5], ignore: [dns] } }
      - { match: { path: /g }, split: { api: 1, next: 0 }, canary: next }
      - { match: { path: /h }, split: { other: 1, next: 0 }, canary: next }
pools:
  api: { endpoints: ["127.0.0.1:9000"] }
  next: { endpoints: ["127.0.0.1:9001"] }
  other: { endpoints: ["127.0.0.1:9002"] }
