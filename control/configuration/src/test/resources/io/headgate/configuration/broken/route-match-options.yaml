listeners:
  web: { bind: "127.0.0.1:8080" }
hosts:
  "*":
    strict-paths: always
    routes:
      - { match: { path: /a, query: { a: { exact: "1", occurrence: last } } }, respond: {} }
      - { match: { path: /b, query: { a: { occurrence: any } } }, respond: {} }
      - { match: { path: /c, headers: { a: { exact: "1", raw: true } } }, respond: {} }
      - { match: { path: /d, text: { template: "${path}", regex: a } }, respond: {} }
      - { match: { path: /e, text: { template: "${query}" } }, respond: {} }
      - { match: { path: /f, mark: "a b" }, respond: {} }
      - { headers: { response: { remove-prefixes: ["x-*"] } }, respond: {} }
#> 5:19 hosts.*.strict-paths: always is text (expected: true or false)
#> 7:68 hosts.*.routes[0].match.query.a.occurrence: last (expected: one of first, any)
#> 8:42 hosts.*.routes[1].match.query.a: a required key is missing (expected: one of exact, regex, present)
#> 9:58 hosts.*.routes[2].match.headers.a.raw: unknown key (expected: exact, regex, present)
#> 10:48 hosts.*.routes[3].match.text.template: ${path} is not available in a condition. To test the path, use match.path or ${decoded-path}.
#> 11:36 hosts.*.routes[4].match.text.regex: required key is missing
#> 12:36 hosts.*.routes[5].match.mark: a b (expected: up to 63 letters, digits, '-', '_' and '.', starting with a letter or digit)
#> 13:52 hosts.*.routes[6].headers.response.remove-prefixes[0]: x-* (expected: the start of a header name without *, such as x-debug-)
