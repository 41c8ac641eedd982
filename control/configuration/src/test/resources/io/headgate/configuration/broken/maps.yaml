listeners:
  web: { bind: "127.0.0.1:8080" }
maps:
  a: { key: "${map.b}" }
  b: { key: "${host}", default: { template: "${map.a}" } }
  late: { key: "${status}", entries: { "200": soon } }
  later: { key: "${map.late}" }
  logged: { key: "${listener}" }
  user: { key: "${auth.user}" }
  path: { key: "${path}" }
  cased: { key: host, ignore-case: true, entries: { a: 1, A: 2, b: [] } }
  hosts: { key: "${host}", match: host, entries: { example.com: a, .example.com: b, "a.*.com": c } }
  networks: { key: "${client}", match: network, entries: { 10.0.0.1/8: a, 10.0.0.0/33: b, office: c } }
  groups: { key: "${1}", match: regex, patterns: [{ regex: "(a)", value: { template: "${2}" } }, { regex: "(" }] }
  absent: { key: "${host}", file: /nonexistent/absent.map }
  forged: { key: "${header.x-user}" }
limits:
  early: { key: "map:later", rate: 1/s }
  unknown: { key: "map:lat", rate: 1/s }
  forgeable: { key: "map:forged", rate: 1/s }
authenticators:
  sso: { forward: { pool: api, path: /auth, copy-headers: [x-user] } }
hosts:
  "*":
    routes:
      - { match: { path: /a }, pool: api, rewrite: { path: { template: "/${map.later}" } } }
      - { match: { path: /b, text: { template: "${map.user}", regex: a } }, pool: api }
      - { match: { path: /c, text: { template: "${map.path}", regex: a } }, pool: api }
      - { match: { path: /d }, pool: api, expires: { template: "${map.late}" } }
      - { match: { path: /e }, respond: { status: 204, body: { template: "${map.hots}" } } }
      - { match: { path: /f }, pool: api, auth: sso, limits: [forgeable] }
      - match: { path: /g, text: { template: "${query}", regex: "(?<to>.*)" } }
        redirect: { location: { template: "https://${capture.to}/" } }
      - pool: api
        headers:
          request:
            set: { x-a: { template: "${map.forged}" } }
            replace: [{ name: x-forwarded-for, regex: a, with: { template: "${1}" } }]
          response: { set: { x-a: { template: "${map.logged}" } } }
          rules:
            - { match: { text: { template: "${status}", regex: "200" } }, request: { remove: [x-a] } }
            - { match: { mark: a }, response: { remove: [x-a] } }
            - { match: { path: /a } }
pools:
  api: { endpoints: ["127.0.0.1:9000"] }
#> 5:45 maps.b.default.template: the maps form a cycle: a uses b uses a
#> 11:17 maps.cased.key: warning: host is the same for every request. Use a variable, as in ${host}.
#> 11:59 maps.cased.entries.A: A matches the same keys as an earlier entry
#> 11:68 maps.cased.entries.b: found a list (expected: text of at most 65536 characters)
#> 12:68 maps.hosts.entries..example.com: .example.com matches the same keys as an earlier entry
#> 12:85 maps.hosts.entries.a.*.com: a.*.com (expected: a host such as example.com, *.example.com, .example.com or www.*)
#> 13:60 maps.networks.entries.10.0.0.1/8: 10.0.0.1/8 (expected: a network address, with all bits after the prefix set to zero)
#> 13:75 maps.networks.entries.10.0.0.0/33: 10.0.0.0/33 (expected: a prefix length of 0..32)
#> 13:91 maps.networks.entries.office: office (expected: an address or a network, such as 10.0.0.0/8 or fd00::/8)
#> 14:18 maps.groups.key: unknown group 1. Groups come only from a regex beside the value.
#> 14:33 maps.groups.match: regex (expected: one of exact, host, prefix, network)
#> 14:86 maps.groups.patterns[0].value.template: unknown group 2 (expected: 1)
#> 14:98 maps.groups.patterns[1].value: required key is missing
#> 14:109 maps.groups.patterns[1].regex: (: Unclosed group at character 2 (expected: a regular expression)
#> 15:35 maps.absent.file: /nonexistent/absent.map does not exist (expected: a map file)
#> 18:17 limits.early.key: ${status}, which ${map.later} uses, is not known before the response. It is available in response and success headers, in the match of a header rule without request, in expires and in access logs.
#> 19:19 limits.unknown.key: unknown map lat, did you mean late? (expected: a, b, late, later, logged, user, path, cased, hosts, networks, groups, absent, forged)
#> 20:21 limits.forgeable.key: reads the client's x-user, which any client can forge, and not the one that authentication sets. Use user or claim:NAME.
#> 26:72 hosts.*.routes[0].rewrite.path.template: ${status}, which ${map.later} uses, is not known before the response. It is available in response and success headers, in the match of a header rule without request, in expires and in access logs.
#> 27:48 hosts.*.routes[1].match.text.template: the user is not known before a route is chosen. To test it, use claims in auth.
#> 28:48 hosts.*.routes[2].match.text.template: ${path}, which ${map.path} uses, is not available in a condition. To test the path, use match.path or ${decoded-path}.
#> 29:52 hosts.*.routes[3].expires: ${map.late} has a value that is not a lifetime (expected: off, no-cache, max, or whole seconds up to 3650d, such as 90s, 12h or 30d)
#> 30:56 hosts.*.routes[4].respond.body: a response with status 204 cannot have a body
#> 30:74 hosts.*.routes[4].respond.body.template: unknown map hots, did you mean hosts? (expected: a, b, late, later, logged, user, path, cased, hosts, networks, groups, absent, forged)
#> 33:43 hosts.*.routes[6].redirect.location.template: https://${capture.to}/: ${capture.to} would let a request choose the host of the redirect. Put a fixed domain after it, or use ${host}.
#> 37:37 hosts.*.routes[7].headers.request.set.x-a.template: reads the client's x-user, which any client can forge, and not the one that authentication sets. Use ${auth.user} or ${auth.claim.NAME}.
#> 38:25 hosts.*.routes[7].headers.request.replace[0].name: Headgate generates x-forwarded-for after all edits. Use set.
#> 38:76 hosts.*.routes[7].headers.request.replace[0].with.template: unknown group 1. Groups come only from a regex beside the value.
#> 39:47 hosts.*.routes[7].headers.response.set.x-a.template: ${listener}, which ${map.logged} uses, is available only in access logs
#> 41:44 hosts.*.routes[7].headers.rules[0].match.text.template: ${status} is not known before the response. It is available in response and success headers, in the match of a header rule without request, in expires and in access logs.
#> 42:17 hosts.*.routes[7].headers.rules[1].match: a rule cannot test mark. Put the rule into the route that has the mark.
#> 43:15 hosts.*.routes[7].headers.rules[2]: a required key is missing (expected: one of request, response, success)
