# The website that tests/reference --rollouts adds to shop.yaml, and then changes. Its backends run at the office.
rollout: { bake: 10s, sites: [east] }

listeners:
  secure: { bind: "0.0.0.0:443", protocol: https, certificates: [{ cert: www.pem, key: www.key }] }
dns:
  bind: [":53"]
  zones:
    example.com:
      name-servers: [ns1, ns2]
      records: { ns1: { A: 10.0.1.5 }, ns2: { A: 10.1.1.5 }, images: { A: 10.3.1.10 } }

hosts:
  www.example.com:
    dns: { policy: failover, sites: [east, west], ttl: 5s }
    limits: [site-wide]
    routes:
      - { name: api, match: { path: /api }, pool: api, rewrite: { prefix: /v1 } }
      - { name: archive, match: { path: /archive }, respond: { body: archive } }
      - { name: pages, pool: pages }

pools:
  pages:
    health: { http: /healthz, timeout: 2s }
    endpoints: { east: ["10.3.1.10:9201"], west: ["10.3.1.10:9202"] }
  api:
    endpoints: { east: ["10.3.1.10:9301"], west: ["10.3.1.10:9302"] }
    health: { http: /healthz, timeout: 2s }

authenticators:
  staff: { basic: { file: staff.htpasswd } }
limits:
  site-wide: { rate: 5000/s, key: all }
