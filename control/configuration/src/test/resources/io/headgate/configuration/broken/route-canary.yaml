listeners: { web: { bind: "127.0.0.1:8080" } }
hosts:
  "*":
    routes:
      - { match: { path: /a }, pool: api, canary: next }
      - { match: { path: /b }, split: { api: 1, next: 0, other: 0 }, canary: next }
      - { match: { path: /c }, split: { api: 90, next: 10 }, canary: next }
      - { match: { path: /d }, split: { api: 1, next: 0 }, canary: other }
      - { match: { path: /e }, split: { api: 1, next: 0 }, canary: { pool: next, steps: [50%, 5%], bake: 1s } }
      - { match: { path: /f }, split: { api: 1, next: 0 }, canary: { steps: [5], ignore: [dns] } }
      - { match: { path: /g }, split: { api: 1, next: 0 }, canary: next }
      - { match: { path: /h }, split: { other: 1, next: 0 }, canary: next }
      - { match: { path: /i }, split: { other: 1, api: 0 }, canary: api }
pools:
  api: { health: /, endpoints: ["127.0.0.1:9000"] }
  next: { endpoints: ["127.0.0.1:9001"] }
  other: { endpoints: ["127.0.0.1:9002"] }
#> 5:43 hosts.*.routes[0].canary: applies only to routes with split, such as { api: 100, api-next: 0 }
#> 6:78 hosts.*.routes[1].canary: requires a split of exactly two pools, such as { api: 100, api-next: 0 }
#> 7:70 hosts.*.routes[2].canary: next has the weight 10 in the split (expected: 0). The steps of the canary set its share.
#> 8:68 hosts.*.routes[3].canary: other (expected: one of api, next)
#> 9:89 hosts.*.routes[4].canary.steps: the steps must ascend, and start between 1% and 99%, such as [5%, 25%, 50%]
#> 9:106 hosts.*.routes[4].canary.bake: 1s (expected: 5s..24h)
#> 10:68 hosts.*.routes[5].canary.pool: required key is missing
#> 10:78 hosts.*.routes[5].canary.steps[0]: 5 is a number (expected: a percentage, 0%..100%)
#> 10:91 hosts.*.routes[5].canary.ignore[0]: dns (expected: one of 5xx, 4xx, not-found, 3xx, latency, retries, health)
#> 12:70 hosts.*.routes[7].canary: next is also the canary of hosts.*.routes[6]. Give both routes the same old pool, steps, bake and ignore.
#> 13:69 hosts.*.routes[8].canary: the old pool other has no health check, so clients could return to its backends after they have stopped. Add one, such as health: { tcp: true }.
