# Rate limits for an API: price plans, a ban after failed logins, and a cap that protects the pool. To try it:
#   python3 -m http.server 9000 --bind 127.0.0.1 &
#   headgate run docs/examples/limits.yaml
#   curl -i -H 'x-api-key: my-key' http://127.0.0.1:8080/
admin: { bind: "127.0.0.1:9901" }

listeners:
  web: { bind: "127.0.0.1:8080" }

limits:
  # Keys without a plan get 1000 requests a day, in bursts of up to 100. YAML anchors define each plan once.
  plans:
    rate: 1000/d
    burst: 100
    key: "header:x-api-key"
    scope: global
    overrides:
      acme-5f0c1e: &gold { rate: 1000000/d, burst: 5000 }
      umbrella-90aa7b: *gold
      initech-2d41c8: &silver { rate: 50000/d, burst: 500 }
      hooli-77e310: *silver

  # Allows five failed logins an hour. The sixth attempt bans the client for an hour.
  logins: { rate: 5/h, burst: 5, key: client, count: [401, 403], ban: 1h }

  # The most that the service can handle. Excess requests wait for up to 500 ms, or get 503.
  capacity: { rate: 500/s, burst: 50, key: all, scope: global, max-wait: 500ms }

hosts:
  "*":
    routes:
      - { name: login, match: { path: /login, method: [POST] }, pool: api, limits: [logins] }
      - { name: api, match: { path: / }, pool: api, limits: [plans] }

pools:
  api: { rate-limits: [capacity], endpoints: ["127.0.0.1:9000"] }
