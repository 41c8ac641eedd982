cache: { memory: 64MiB, disk: 10GB, max-entry-size: 32MiB, directory: /var/cache }
listeners:
  web: { bind: "127.0.0.1:8080" }
pools:
  web: { endpoints: ["10.0.0.1:80"] }
hosts:
  a.example:
    cache: on
    routes:
      - { match: { path: /a }, respond: { status: 200 }, cache: true }
      - { match: { path: /b }, pool: web, cache: { ttl: 600, lock-timeout: 1h, memory: 1GiB } }
      - { match: { path: /c }, pool: web, cache: { ttl: { 100: 1m, 206: 1m, "304": 1m, 600: 1m, all: 1m, 404: x } } }
      - { match: { path: /d }, pool: web, cache: { ttl: {}, ignore-query: utm_*, key: "$scheme$host" } }
      - match: { path: /e }
        pool: web
        cache:
          ignore-headers: [Set-Cookie]
          ignore-query: ["*_id", a=b]
          key: "${status}"
          allow-credentials: [cookies]
          credential-headers: [x-api-*]
          bypass: [{ mark: retry }, { text: { template: "${status}", regex: "200" } }, /cart]
#> 1:31 cache.disk: 10GB (expected: a size such as 512, 16KiB, 10MiB or 2GiB)
#> 1:53 cache.max-entry-size: 32MiB (expected: at most 8MiB, an eighth of memory; for this size, set memory to 256MiB or more)
#> 1:60 cache.directory: unknown key (expected: memory, disk, max-entry-size)
#> 8:12 hosts.a.example.cache: on is text (expected: true, off, or a mapping such as { ttl: 10m })
#> 10:58 hosts.a.example.routes[0].cache: applies only to routes with pool or split
#> 11:57 hosts.a.example.routes[1].cache.ttl: 600 is a number (expected: a duration such as 250ms, 1.5s, 10m or 1h30m, in the range 0s..87600h, or a mapping such as { 200: 10m, 404: 1m })
#> 11:76 hosts.a.example.routes[1].cache.lock-timeout: 1h (expected: 0s..10m)
#> 11:80 hosts.a.example.routes[1].cache.memory: this key belongs in the top-level cache key (expected: ttl, max-ttl, stale-while-revalidate, stale-if-error, lock-timeout, ignore-headers, ignore-query, key, allow-credentials, credential-headers, bypass)
#> 12:59 hosts.a.example.routes[2].cache.ttl.100: 100 responses are never stored (expected: 200..599, except 206 and 304)
#> 12:68 hosts.a.example.routes[2].cache.ttl.206: 206 responses are never stored (expected: 200..599, except 206 and 304)
#> 12:77 hosts.a.example.routes[2].cache.ttl.304: 304 responses are never stored (expected: 200..599, except 206 and 304)
#> 12:88 hosts.a.example.routes[2].cache.ttl.600: 600 (expected: a status in 200..599, 2xx, 3xx, 4xx, 5xx or any)
#> 12:97 hosts.a.example.routes[2].cache.ttl.all: all (expected: a status in 200..599, 2xx, 3xx, 4xx, 5xx or any)
#> 12:111 hosts.a.example.routes[2].cache.ttl.404: x (expected: a duration such as 250ms, 1.5s, 10m or 1h30m, in the range 0s..87600h)
#> 13:57 hosts.a.example.routes[3].cache.ttl: an empty mapping (expected: at least one status, such as { 200: 10m })
#> 13:75 hosts.a.example.routes[3].cache.ignore-query: utm_* is text (expected: true, false, or a list such as [utm_*, fbclid])
#> 13:87 hosts.a.example.routes[3].cache.key: $scheme$host: the $ at character 1 begins no variable. Write ${NAME} for a variable, or $$ for a dollar sign.
#> 17:28 hosts.a.example.routes[4].cache.ignore-headers[0]: Set-Cookie, did you mean set-cookie? (expected: one of cache-control, expires, set-cookie, vary, surrogate-control, cdn-cache-control, x-accel-expires)
#> 18:26 hosts.a.example.routes[4].cache.ignore-query[0]: *_id (expected: the name of a query parameter such as fbclid, or its start and a star such as utm_*)
#> 18:34 hosts.a.example.routes[4].cache.ignore-query[1]: a=b (expected: the name of a query parameter such as fbclid, or its start and a star such as utm_*)
#> 19:16 hosts.a.example.routes[4].cache.key: ${status} is not known before the response. It is available in response and success headers, in the match of a header rule without request, in expires and in access logs.
#> 20:31 hosts.a.example.routes[4].cache.allow-credentials[0]: cookies, did you mean cookie? (expected: one of authorization, cookie, client-certificate, user)
#> 21:32 hosts.a.example.routes[4].cache.credential-headers[0]: x-api-* (expected: a whole header name without *, such as x-api-key)
#> 22:20 hosts.a.example.routes[4].cache.bypass[0]: bypass cannot test mark. Set cache: off in the route that has the mark.
#> 22:57 hosts.a.example.routes[4].cache.bypass[1].text.template: ${status} is not known before the response. It is available in response and success headers, in the match of a header rule without request, in expires and in access logs.
#> 22:88 hosts.a.example.routes[4].cache.bypass[2]: /cart is text (expected: a mapping)
