listeners: { web: { bind: "127.0.0.1:8080" } }
hosts: { "*": { routes: [{ respond: { body: ok } }] } }
pools:
  php: { protocol: fastcgi, endpoints: ["10.0.0.1:9000"] }
  proxied: { proxy-protocol: v2, endpoints: ["10.0.0.1:9001"] }
topics: { orders: {} }
subscriptions:
  none: { topic: order }
  both: { topic: orders, url: "https://example.com", pool: proxied, path: /events }
  unknown: { topic: orders, pool: api, path: events }
  script: { topic: orders, pool: php }
  user: { topic: orders, url: "https://user:password@example.com/" }
  fragment: { topic: orders, url: "https://example.com/#a" }
  scheme: { topic: orders, url: "file:///etc/hosts" }
  secrets: { topic: orders, url: "https://example.com/", secret-files: [eab.key, missing.secret] }
#> 8:9 subscriptions.none: a required key is missing (expected: one of url, pool)
#> 8:18 subscriptions.none.topic: unknown topic order, did you mean orders? (expected: orders)
#> 9:54 subscriptions.both.pool: cannot be combined with url (expected: only one of url, pool)
#> 9:69 subscriptions.both.path: applies only to a subscription with pool. Add the path to url.
#> 10:35 subscriptions.unknown.pool: unknown pool api (expected: php, proxied)
#> 10:46 subscriptions.unknown.path: events (expected: a path such as /events, with an optional query)
#> 11:34 subscriptions.script.pool: pool php has protocol fastcgi (expected: http1 or http2)
#> 12:31 subscriptions.user.url: https://user:password@example.com/ (expected: an http or https URL of at most 2048 ASCII characters, without user information or fragment)
#> 13:35 subscriptions.fragment.url: https://example.com/#a (expected: an http or https URL of at most 2048 ASCII characters, without user information or fragment)
#> 14:33 subscriptions.scheme.url: file:///etc/hosts (expected: an http or https URL of at most 2048 ASCII characters, without user information or fragment)
#> 15:73 subscriptions.secrets.secret-files[0]: FOLDER/eab.key is not a signing secret (expected: whsec_ followed by 24 to 64 bytes in base64)
#> 15:82 subscriptions.secrets.secret-files[1]: FOLDER/missing.secret does not exist (expected: a file with the secret)
