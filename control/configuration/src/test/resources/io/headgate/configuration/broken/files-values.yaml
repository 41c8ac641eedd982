listeners:
  web: { bind: ":8080" }
hosts:
  "*":
    routes:
      - { match: { path: /a }, files: { index: [../index.html, ".."] } }
      - { match: { path: /b }, files: { root: /absent/www, path: /a, try: [/b] } }
      - { match: { path: /c }, files: { root: /absent/www, try: [], fallback: 99 } }
      - { match: { path: /d }, files: { root: /absent/www, precompressed: [gz], charset: "utf 8", hide: [a/b] } }
      - { match: { path: /e }, files: { root: /absent/www, types: { .wasm: application/wasm, md: markdown } } }
      - { match: { path: /f }, files: [/absent/www] }
#> 6:39 hosts.*.routes[0].files.root: required key is missing
#> 6:49 hosts.*.routes[0].files.index[0]: ../index.html (expected: a file name without a slash, such as index.html)
#> 6:64 hosts.*.routes[0].files.index[1]: .. (expected: a file name without a slash, such as index.html)
#> 7:47 hosts.*.routes[1].files.root: warning: directory /absent/www does not exist
#> 7:70 hosts.*.routes[1].files.try: cannot be combined with path. Make the path an entry of try.
#> 8:47 hosts.*.routes[2].files.root: warning: directory /absent/www does not exist
#> 8:65 hosts.*.routes[2].files.try: an empty list (expected: at least one path)
#> 8:79 hosts.*.routes[2].files.fallback: 99 (expected: 200..599)
#> 9:47 hosts.*.routes[3].files.root: warning: directory /absent/www does not exist
#> 9:76 hosts.*.routes[3].files.precompressed[0]: gz (expected: one of br, zstd, gzip)
#> 9:90 hosts.*.routes[3].files.charset: utf 8 (expected: the name of a character set, such as utf-8)
#> 9:106 hosts.*.routes[3].files.hide[0]: a/b (expected: a name such as *.bak, or a path below the root without a final slash, such as /drafts)
#> 10:47 hosts.*.routes[4].files.root: warning: directory /absent/www does not exist
#> 10:69 hosts.*.routes[4].files.types..wasm: .wasm (expected: an extension without a dot, such as wasm)
#> 10:98 hosts.*.routes[4].files.types.md: markdown (expected: a media type such as text/plain)
#> 11:39 hosts.*.routes[5].files: found a list (expected: a file name)
