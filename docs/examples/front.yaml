# A reverse proxy in front of two endpoints (backends). To start two for a test:
#   python3 -m http.server 9000 --bind 127.0.0.1 & python3 -m http.server 9001 --bind 127.0.0.1 &
admin: { bind: "127.0.0.1:9901" }

listeners:
  web: { bind: "127.0.0.1:8080", protocol: http }

hosts:
  "*":
    routes:
      - { name: hello, match: { path: { exact: /hello } }, respond: { status: 200, body: "hello from Headgate\n" } }
      - { name: all, match: { path: / }, pool: web, retries: 1 }

pools:
  web:
    policy: least-request
    health: { tcp: true, interval: 2s }
    endpoints: ["127.0.0.1:9000", "127.0.0.1:9001"]
