listeners:
  web:
    bind: "127.0.0.1:8080"
    error-pages:
      - { status: 301, body: moved }
      - { status: 400, internal-redirect: /bad }
      - { status: 408, file: absent.html, body: late }
  db: { bind: "127.0.0.1:5432", protocol: tcp, pool: api, error-pages: [{ status: 400, body: bad }] }
hosts:
  "*": { routes: [{ pool: api }] }
pools:
  api:
    endpoints: ["127.0.0.1:9000"]
