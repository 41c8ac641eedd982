access-log: { path: no/such/folder/log }
listeners:
  web:
    bind: "127.0.0.1:8080"
hosts:
  "*":
    routes:
      - pool: api
pools:
  api:
    endpoints: ["127.0.0.1:9000"]
#> 1:21 access-log.path: warning: the directory of FOLDER/no/such/folder/log does not exist. Headgate will try to create it.
