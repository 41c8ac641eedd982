listeners: { web: { bind: "127.0.0.1:8080" } }
pools: { app: { endpoints: ["127.0.0.1:9001"] } }
hosts:
  a:
    routes:
      - match: { path: { regex: "/old/(.*)" } }
        pool: app
        rewrite: { path: /new/$1 }
        headers:
          request:
            set:
              X-Real-IP: $remote_addr
              X-Forwarded-For: $proxy_add_x_forwarded_for
              X-Forwarded-Proto: "{scheme}"
              X-Forwarded-Host: ${host}:443
              X-Request-Id: $request_id
              X-Token: $http_authorization
              X-Client: "%[src]"
              X-Page: $1
              X-Tenant: $tenant
              X-Key: Bearer ${API_KEY}
              X-Zone: "{$ZONE}"
              X-Stage: '{{ env "STAGE" }}'
              Accept-Encoding: ""
          response:
            set: { -Server: x, Access-Control-Allow-Origin: "{header.Origin}" }
            remove: [X-Debug-*]
      - { match: { path: /a }, redirect: { location: /new/$1 } }
      - { match: { path: /b }, redirect: { location: "https://example.com/b$request_uri" } }
      - { match: { path: /c }, pool: app, rewrite: { path: /index.php$uri } }
      - { match: { path: /d }, respond: { body: "You are {remote_host}" } }
      - { match: { path: /api/* }, pool: app }
      - { match: { path: { prefix: /* } }, pool: app }
      - { match: { path: { exact: /img/*.png } }, pool: app }
      - { match: { path: "/v1/(.*)" }, pool: app }
      - { match: { path: { regex: ^/static/ } }, pool: app }
      - { match: { path: { regex: '\.php$' } }, pool: app }
      - { match: { path: { regex: "~* /x" } }, pool: app }
      - { match: { headers: { Content-Type: application/grpc* }, query: { from: $host } }, pool: app }
      - { match: { path: { regex: /static/* } }, pool: app }
      - { match: { path: { regex: /img/*.png } }, pool: app }
  _: { routes: [{ pool: app }] }
#> 8:26 hosts.a.routes[0].rewrite.path: warning: $1 looks like a reference to a capture group, but Headgate takes it literally. Use ${1} in { template: ... }.
#> 12:26 hosts.a.routes[0].headers.request.set.X-Real-IP: warning: $remote_addr looks like an nginx variable, but Headgate takes it literally. Use ${client} in { template: ... }. Endpoints already get the client's address in X-Forwarded-For.
#> 13:32 hosts.a.routes[0].headers.request.set.X-Forwarded-For: warning: $proxy_add_x_forwarded_for looks like an nginx variable, but Headgate takes it literally. Endpoints already get the client's address in X-Forwarded-For.
#> 14:34 hosts.a.routes[0].headers.request.set.X-Forwarded-Proto: warning: {scheme} looks like a Caddy placeholder, but Headgate takes it literally. Use ${scheme} in { template: ... }. Endpoints already get the scheme in X-Forwarded-Proto.
#> 15:33 hosts.a.routes[0].headers.request.set.X-Forwarded-Host: warning: ${host} looks like a variable, but Headgate takes it literally. Write the value as { template: ... }.
#> 16:29 hosts.a.routes[0].headers.request.set.X-Request-Id: warning: $request_id looks like an nginx variable, but Headgate takes it literally. Use ${request-id} in { template: ... }. Endpoints already get X-Request-Id.
#> 17:24 hosts.a.routes[0].headers.request.set.X-Token: warning: $http_authorization looks like an nginx variable, but Headgate takes it literally. Use ${header.authorization} in { template: ... }. The client's headers are already forwarded under their own names.
#> 18:25 hosts.a.routes[0].headers.request.set.X-Client: warning: %[src] looks like an HAProxy expression, but Headgate takes it literally. Use ${client} in { template: ... }. Endpoints already get the client's address in X-Forwarded-For.
#> 19:23 hosts.a.routes[0].headers.request.set.X-Page: warning: $1 looks like a reference to a capture group, but Headgate takes it literally. Use ${1} in { template: ... }.
#> 20:25 hosts.a.routes[0].headers.request.set.X-Tenant: warning: $tenant looks like an nginx variable, but Headgate takes it literally. Write a fixed value, or remove this header.
#> 21:22 hosts.a.routes[0].headers.request.set.X-Key: warning: ${API_KEY} looks like an environment variable, but Headgate takes it literally. In a node's own file, write the value as !env "${NAME}".
#> 22:23 hosts.a.routes[0].headers.request.set.X-Zone: warning: {$ZONE} looks like an environment variable, but Headgate takes it literally. In a node's own file, write the value as !env "${NAME}".
#> 23:24 hosts.a.routes[0].headers.request.set.X-Stage: warning: {{ env "STAGE" }} looks like a Go template, as in Traefik, but Headgate takes it literally. Write a fixed value, or remove this header.
#> 24:32 hosts.a.routes[0].headers.request.set.Accept-Encoding: warning: "" sends an empty header, whereas nginx and Traefik send none. To drop the header, list it under remove.
#> 26:20 hosts.a.routes[0].headers.response.set.-Server: warning: the - of Caddy becomes part of the header's name. Put Server under remove.
#> 26:61 hosts.a.routes[0].headers.response.set.Access-Control-Allow-Origin: warning: {header.Origin} looks like a Caddy placeholder, but Headgate takes it literally. Use ${header.origin} in { template: ... }.
#> 27:22 hosts.a.routes[0].headers.response.remove[0]: warning: X-Debug-* matches only a literal *. List each header by its name.
#> 28:54 hosts.a.routes[1].redirect.location: warning: $1 looks like a reference to a capture group, but Headgate takes it literally. Use ${1} in { template: ... }.
#> 29:54 hosts.a.routes[2].redirect.location: warning: $request_uri looks like an nginx variable, but Headgate takes it literally. Use ${uri} in { template: ... }.
#> 30:60 hosts.a.routes[3].rewrite.path: warning: $uri looks like an nginx variable, but Headgate takes it literally. Use ${path} in { template: ... }.
#> 31:49 hosts.a.routes[4].respond.body: warning: {remote_host} looks like a Caddy placeholder, but Headgate takes it literally. Use ${client} in { template: ... }.
#> 32:26 hosts.a.routes[5].match.path: warning: /api/* matches only a literal *. Write the prefix /api, which covers all paths below it.
#> 33:36 hosts.a.routes[6].match.path.prefix: warning: /* matches only a literal *. Write the prefix /, which covers all paths below it.
#> 34:35 hosts.a.routes[7].match.path.exact: warning: /img/*.png matches only a literal *. Write { regex: ... } with .* in its place.
#> 35:26 hosts.a.routes[8].match.path: warning: /v1/(.*) looks like a regular expression, but Headgate takes it literally. Write { regex: ... }.
#> 36:35 hosts.a.routes[9].match.path.regex: warning: ^/static/ must match the whole path, unlike in nginx, Caddy and Traefik. Add .* at the open end, or anchor both ends.
#> 37:35 hosts.a.routes[10].match.path.regex: warning: \.php$ must match the whole path, unlike in nginx, Caddy and Traefik. Add .* at the open end, or anchor both ends.
#> 38:35 hosts.a.routes[11].match.path.regex: warning: ~* /x begins with a modifier of nginx. Remove it; (?i) ignores case.
#> 39:45 hosts.a.routes[12].match.headers.Content-Type: warning: application/grpc* matches only a literal *. Write { regex: ... } with .* in its place.
#> 39:81 hosts.a.routes[12].match.query.from: warning: $host looks like an nginx variable, but Headgate takes it literally. Write a fixed value, or use regex.
#> 40:35 hosts.a.routes[13].match.path.regex: warning: /static/* looks like a wildcard, but /* in a regular expression matches only slashes. Write /.* instead.
#> 41:35 hosts.a.routes[14].match.path.regex: warning: /img/*.png looks like a wildcard, but /* in a regular expression matches only slashes. Write /.* instead.
#> 42:3 hosts._: warning: _ looks like the catch-all server name of nginx, but matches only the host _. Write "*".
