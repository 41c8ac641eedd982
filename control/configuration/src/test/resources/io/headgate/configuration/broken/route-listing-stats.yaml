listeners:
  web: { bind: "127.0.0.1:8080", header-underscores: off }
  pg: { bind: "127.0.0.1:5432", protocol: tcp, pool: app, header-underscores: drop }
hosts:
  "*":
    routes:
      - { match: { path: /a }, files: { root: /absent/www, listing: xml, precompressed-always: true } }
      - { match: { path: /b }, files: { root: /absent/www, listing: true, found: 503 } }
      - { match: { path: /c }, pool: php, cgi: { if-missing: forward, resolve-root: true, keep-empty: ["A B"] } }
      - { match: { path: /d }, stats: json }
      - { match: { path: /e }, stats: html, pool: app }
pools:
  app: { endpoints: ["127.0.0.1:8000"] }
  php: { protocol: fastcgi, endpoints: ["127.0.0.1:9000"] }
