listeners:
  web: { bind: "127.0.0.1:8080" }
pools:
  a: { endpoints: ["127.0.0.1:9000"] }
  b: { endpoints: ["127.0.0.1:9000"] }
  c: { endpoints: ["127.0.0.1:9000"] }
  d: { endpoints: ["127.0.0.1:9000"] }
  e: { endpoints: ["127.0.0.1:9000"] }
  f: { endpoints: ["127.0.0.1:9000"] }
hosts:
  "*": { routes: [{ pool: a }] }
scaling:
  policy:
    pool: a
    max-replicas: 5
    replica: { requests: 5 }
    policy: forcast
    behavior: { watermarks: { low: 80%, high: 80% }, resume-after: 0s }
  budget:
    pool: b
    max-replicas: 5
    replica: { requests: 5 }
    policy: forecast
    behavior: { loss-budget: 0%, start-up: 7h, watermarks: { low: 0.5, high: 101% } }
  unused:
    pool: c
    max-replicas: 5
    replica: { requests: 5 }
    behavior: { loss-budget: 1%, start-up: 1m, spend-budget: true }
  headers:
    pool: d
    max-replicas: 5
    replica: { cpu: 1 }
    metrics:
      prometheus: http://127.0.0.1:9090
      cpu: up
      headers: { Authorization: Bearer x, Host: a, "a b": c, X-Org: a, x-org: b, X-Line: "a\nb" }
  resource:
    pool: e
    max-replicas: 5
    replica: { requests: 5 }
    actuator: { kubernetes: { deployment: a, resource: { api-version: ../v1, kind: rollouts } } }
  memory:
    pool: f
    max-replicas: 5
    replica: { memory: 1GiB }
    policy: forecast
    behavior: { start-up: 6m, ready: 5m }
    actuator: { kubernetes: { deployment: a } }
#> 17:13 scaling.policy.policy: forcast, did you mean forecast? (expected: one of two-windows, forecast)
#> 18:31 scaling.policy.behavior.watermarks.low: must be less than high
#> 18:68 scaling.policy.behavior.resume-after: 0s (expected: 1s..192h)
#> 24:30 scaling.budget.behavior.loss-budget: 0% (expected: a percentage, 0.001%..10%)
#> 24:44 scaling.budget.behavior.start-up: 7h (expected: 0s..6h)
#> 24:67 scaling.budget.behavior.watermarks.low: 0.5 is a decimal number (expected: a percentage, 1%..100%)
#> 24:78 scaling.budget.behavior.watermarks.high: 101% (expected: a percentage, 1%..100%)
#> 29:17 scaling.unused.behavior.loss-budget: warning: has no effect without policy: forecast
#> 29:34 scaling.unused.behavior.start-up: warning: has no effect without policy: forecast
#> 29:48 scaling.unused.behavior.spend-budget: warning: has no effect without policy: forecast
#> 37:18 scaling.headers.metrics.headers.Authorization: credentials cannot be written in the configuration. Use token-file, or user and password-file.
#> 37:43 scaling.headers.metrics.headers.Host: this header is managed by Headgate. Remove it.
#> 37:52 scaling.headers.metrics.headers.a b: not a header name (expected: up to 128 letters, digits and !#$%&'*+-.^_`|~)
#> 37:72 scaling.headers.metrics.headers.x-org: this header is already set; header names are case-insensitive
#> 37:90 scaling.headers.metrics.headers.X-Line: a\u000ab (expected: up to 4096 printable ASCII characters, without line breaks or surrounding spaces)
#> 42:46 scaling.resource.actuator.kubernetes.resource: cannot be combined with deployment (expected: only one of deployment, stateful-set, resource)
#> 42:56 scaling.resource.actuator.kubernetes.resource.name: required key is missing
#> 42:71 scaling.resource.actuator.kubernetes.resource.api-version: ../v1 (expected: an API group and version, such as argoproj.io/v1alpha1)
#> 42:84 scaling.resource.actuator.kubernetes.resource.kind: rollouts (expected: a kind, such as Rollout)
#> 47:5 scaling.memory.policy: forecast requires replica.requests or replica.cpu. Memory is not forecast.
#> 48:17 scaling.memory.behavior.start-up: warning: is not less than ready, 5m, after which a scale-up is rolled back. Raise ready.
