listeners:
  web:
    bind: "127.0.0.1:8080"
hosts:
  "*":
    routes:
      - pool: api
pools:
  api:
    endpoints:
      - 127.0.0.1
      - 127.0.0.1:99999
      - 300.0.0.1:80
      - ::1:80
      - "[::1]:80"
      - "[0:0::1]:80"
      - { adress: "a:1" }
      - { address: "a:1", weight: 0, drain: 1 }
#> 11:9 pools.api.endpoints[0]: 127.0.0.1 (expected: host:port with port 1..65535, such as 10.0.1.10:9000, [::1]:9000 or api.internal:9000; or unix:PATH)
#> 12:9 pools.api.endpoints[1]: 127.0.0.1:99999 (expected: host:port with port 1..65535, such as 10.0.1.10:9000, [::1]:9000 or api.internal:9000; or unix:PATH)
#> 13:9 pools.api.endpoints[2]: 300.0.0.1:80 (expected: host:port with port 1..65535, such as 10.0.1.10:9000, [::1]:9000 or api.internal:9000; or unix:PATH)
#> 14:9 pools.api.endpoints[3]: ::1:80 (expected: host:port with port 1..65535, such as 10.0.1.10:9000, [::1]:9000 or api.internal:9000; or unix:PATH)
#> 16:9 pools.api.endpoints[5]: [::1]:80 is already in this pool, at line 15
#> 17:11 pools.api.endpoints[6].adress: unknown key, did you mean address? (expected: address, srv, weight, drain, backup, health-port)
#> 18:35 pools.api.endpoints[7].weight: 0 (expected: 1..1000)
#> 18:45 pools.api.endpoints[7].drain: 1 is a number (expected: true or false)
