listeners:
  web: { bind: "127.0.0.1:8080" }
pools:
  a: { endpoints: ["127.0.0.1:9000"] }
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
    pool: a
    max-replicas: 5
    replica: { requests: 5 }
    policy: forecast
    behavior: { loss-budget: 0%, start-up: 7h, watermarks: { low: 0.5, high: 101% } }
  unused:
    pool: a
    max-replicas: 5
    replica: { requests: 5 }
    behavior: { loss-budget: 1%, start-up: 1m }
  headers:
    pool: a
    max-replicas: 5
    replica: { cpu: 1 }
    metrics:
      prometheus: http://127.0.0.1:9090
      cpu: up
      headers: { Authorization: Bearer x, Host: a, "a b": c, X-Org: a, x-org: b, X-Line: "a\nb" }
  resource:
    pool: a
    max-replicas: 5
    replica: { requests: 5 }
    actuator: { kubernetes: { deployment: a, resource: { api-version: ../v1, kind: rollouts } } }
  memory:
    pool: a
    max-replicas: 5
    replica: { memory: 1GiB }
    policy: forecast
    actuator: { kubernetes: { deployment: a } }
#> 12:13 scaling.policy.policy: forcast, did you mean forecast? (expected: one of two-windows, forecast)
#> 13:31 scaling.policy.behavior.watermarks.low: must be less than high
#> 13:68 scaling.policy.behavior.resume-after: 0s (expected: 1s..192h)
#> 14:3 scaling.budget: pool a is already scaled by policy at this site. Use one scaling entry per pool and site.
#> 19:30 scaling.budget.behavior.loss-budget: 0% (expected: a percentage, 0.001%..10%)
#> 19:44 scaling.budget.behavior.start-up: 7h (expected: 0s..6h)
#> 19:67 scaling.budget.behavior.watermarks.low: 0.5 is a decimal number (expected: a percentage, 1%..100%)
#> 19:78 scaling.budget.behavior.watermarks.high: 101% (expected: a percentage, 1%..100%)
#> 20:3 scaling.unused: pool a is already scaled by policy at this site. Use one scaling entry per pool and site.
#> 24:17 scaling.unused.behavior.loss-budget: warning: has no effect without policy: forecast
#> 24:34 scaling.unused.behavior.start-up: warning: has no effect without policy: forecast
#> 25:3 scaling.headers: pool a is already scaled by policy at this site. Use one scaling entry per pool and site.
#> 32:18 scaling.headers.metrics.headers.Authorization: credentials cannot be written in the configuration. Use token-file, or user and password-file.
#> 32:43 scaling.headers.metrics.headers.Host: this header is managed by Headgate. Remove it.
#> 32:52 scaling.headers.metrics.headers.a b: not a header name (expected: up to 128 letters, digits and !#$%&'*+-.^_`|~)
#> 32:72 scaling.headers.metrics.headers.x-org: this header is already set; header names are case-insensitive
#> 32:90 scaling.headers.metrics.headers.X-Line: a\u000ab (expected: up to 4096 printable ASCII characters, without line breaks or surrounding spaces)
#> 33:3 scaling.resource: pool a is already scaled by policy at this site. Use one scaling entry per pool and site.
#> 37:46 scaling.resource.actuator.kubernetes.resource: cannot be combined with deployment (expected: only one of deployment, stateful-set, resource)
#> 37:56 scaling.resource.actuator.kubernetes.resource.name: required key is missing
#> 37:71 scaling.resource.actuator.kubernetes.resource.api-version: ../v1 (expected: an API group and version, such as argoproj.io/v1alpha1)
#> 37:84 scaling.resource.actuator.kubernetes.resource.kind: rollouts (expected: a kind, such as Rollout)
#> 38:3 scaling.memory: pool a is already scaled by policy at this site. Use one scaling entry per pool and site.
#> 42:5 scaling.memory.policy: forecast requires replica.requests or replica.cpu. Memory is not forecast.
