listeners:
  web: { bind: "127.0.0.1:8080" }
authenticators:
  empty:
    oidc: {}
  values:
    oidc:
      issuer: http://id.example.com
      client-id: my client
      client-secret-file: no-such-secret
      scopes: [email]
      callback: /oauth2/../callback
      logout: logout
      after-logout: example.com
      access-token-header: cookie
      session-lifetime: 10s
      outage-grace: 2d
  conflicts:
    oidc:
      issuer: https://id.example.com/?realm=staff
      client-id: headgate
      client-secret-file: no-such-secret
      callback: /oauth2/logout
      after-logout: /oauth2/logout
      headers: { x-token: sub }
      access-token-header: x-token
hosts:
  example.com:
    routes: [{ respond: { body: ok } }]
#> 5:11 authenticators.empty.oidc.client-id: required key is missing
#> 5:11 authenticators.empty.oidc.client-secret-file: required key is missing
#> 5:11 authenticators.empty.oidc.issuer: required key is missing
#> 8:15 authenticators.values.oidc.issuer: http://id.example.com (expected: an https URL, or an http URL on loopback)
#> 9:18 authenticators.values.oidc.client-id: my client (expected: the client ID that the provider has assigned)
#> 10:27 authenticators.values.oidc.client-secret-file: FOLDER/no-such-secret does not exist (expected: a file with the secret)
#> 11:15 authenticators.values.oidc.scopes: a list (expected: a list that includes openid)
#> 12:17 authenticators.values.oidc.callback: /oauth2/../callback (expected: a path without empty, . or .. segments)
#> 13:15 authenticators.values.oidc.logout: logout (expected: a path of letters, digits and -._~ such as /oauth2/callback)
#> 14:21 authenticators.values.oidc.after-logout: example.com (expected: a path, or an http or https URL)
#> 15:28 authenticators.values.oidc.access-token-header: cookie (expected: authorization, or a name that starts with x-)
#> 16:25 authenticators.values.oidc.session-lifetime: 10s (expected: 1m..8760h)
#> 17:21 authenticators.values.oidc.outage-grace: 2d (expected: 0s..24h)
#> 20:15 authenticators.conflicts.oidc.issuer: https://id.example.com/?realm=staff (expected: a URL without a query)
#> 22:27 authenticators.conflicts.oidc.client-secret-file: FOLDER/no-such-secret does not exist (expected: a file with the secret)
#> 23:7 authenticators.conflicts.oidc.callback: callback and logout need different paths
#> 24:7 authenticators.conflicts.oidc.after-logout: is the logout path, so browsers would be redirected in a loop
#> 25:7 authenticators.conflicts.oidc.headers: x-token carries the access token, and cannot carry a claim too
