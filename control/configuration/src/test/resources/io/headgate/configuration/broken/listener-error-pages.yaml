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
#> 5:19 listeners.web.error-pages[0].status: 301 (expected: statuses in 400..599)
#> 6:9 listeners.web.error-pages[1]: a required key is missing (expected: one of file, body)
#> 6:24 listeners.web.error-pages[1].internal-redirect: unknown key (expected: status, content-type, file, body)
#> 7:43 listeners.web.error-pages[2].body: cannot be combined with file (expected: only one of file, body)
#> 8:59 listeners.db.error-pages: requires protocol http or https, but this listener has protocol tcp
