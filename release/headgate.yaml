# Headgate reloads this file when it changes. If it is invalid, Headgate logs the errors and keeps the previous version.
#   headgate check /etc/headgate/headgate.yaml    validates this file
#   headgate status                               shows listeners, endpoints and routes
# The manual is installed with Headgate. Start at its README.md; all keys are in reference/configuration/README.md.

admin: { bind: "127.0.0.1:9901" }

listeners:
  # Accepts local connections only. Use ":80" to listen on all addresses.
  web: { bind: "127.0.0.1:8080", protocol: http }

hosts:
  "*":
    routes:
      - match: { path: { exact: /hello } }
        respond: { status: 200, body: "hello from Headgate\n" }
      # - match: { path: / }
      #   pool: web

# pools:
#   web:
#     health: { http: /healthz }
#     endpoints: ["192.0.2.10:8000", "192.0.2.11:8000"]
