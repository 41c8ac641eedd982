listeners:
  names:
    bind: ":8443"
    protocol: https
    certificates: &certificates [{ cert: shop.pem, key: shop.key }]
    tls:
      ciphers: [ECDHE-RSA-AES128-GCM-SHA265, TLS_AES_128_GCM_SHA256]
      groups: [X448]
  forms: { bind: ":8444", protocol: https, certificates: *certificates, tls: { ciphers: "HIGH:!aNULL", groups: [] } }
  modern:
    bind: ":8445"
    protocol: https
    certificates: *certificates
    tls: { min-version: "1.3", ciphers: [AES128-SHA], client-auth: { ca: shop.key, crl: absent.crl } }
  envoys:
    bind: "127.0.0.1:8081"
    protocol: rate-limit
    certificates: *certificates
    tls: { client-auth: { ca: clients.pem } }
    domains: { shop: [{ descriptor: [api_key], limit: per-key }] }
hosts: { "*": { routes: [{ respond: { status: 204 } }] } }
limits: { per-key: { rate: 1/s } }
#> 7:17 listeners.names.tls.ciphers[0]: ECDHE-RSA-AES128-GCM-SHA265, did you mean ECDHE-RSA-AES128-GCM-SHA256? (expected: one of ECDHE-ECDSA-AES128-GCM-SHA256, ECDHE-RSA-AES128-GCM-SHA256, ECDHE-ECDSA-AES256-GCM-SHA384, ECDHE-RSA-AES256-GCM-SHA384, ECDHE-ECDSA-CHACHA20-POLY1305, ECDHE-RSA-CHACHA20-POLY1305, ECDHE-ECDSA-AES128-SHA, ECDHE-RSA-AES128-SHA, ECDHE-ECDSA-AES256-SHA, ECDHE-RSA-AES256-SHA, AES128-GCM-SHA256, AES256-GCM-SHA384, AES128-SHA, AES256-SHA)
#> 7:46 listeners.names.tls.ciphers[1]: TLS_AES_128_GCM_SHA256 is a TLS 1.3 suite, and those are fixed. List only suites of TLS 1.2.
#> 8:16 listeners.names.tls.groups[0]: X448 (expected: one of X25519MLKEM768, X25519, P-256, P-384, P-521)
#> 9:89 listeners.forms.tls.ciphers: HIGH:!aNULL is text (expected: a list)
#> 9:112 listeners.forms.tls.groups: the list is empty. Remove the key to use the defaults.
#> 14:32 listeners.modern.tls.ciphers: warning: has no effect with min-version 1.3, whose cipher suites are fixed
#> 14:74 listeners.modern.tls.client-auth.ca: FOLDER/shop.key contains no certificate (expected: PEM, BEGIN CERTIFICATE)
#> 14:89 listeners.modern.tls.client-auth.crl: FOLDER/absent.crl does not exist (expected: a PEM file)
#> 19:12 listeners.envoys.tls.client-auth: requires protocol https or tcp, but this listener has protocol rate-limit
