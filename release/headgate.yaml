# Headgate configuration. A running node reloads this file when it changes. If the new file is invalid, the node logs
# the errors and keeps the previous configuration.
#   headgate check /etc/headgate/headgate.yaml    reports every error in this file
#   headgate status                               shows the status of the node
# In the manual, reference/configuration/ describes every key, and guides/shared-configuration.md covers several nodes.

admin: { bind: "127.0.0.1:9901" }

listeners:
  # For this machine only; ":80" is for everybody.
  web: { bind: "127.0.0.1:8080", protocol: http }

hosts:
  "*":
    routes:
      - match: { path: { exact: /hello } }
        respond: { status: 200, body: "hello from the front door\n" }
      # - match: { path: / }
      #   pool: web

# pools:
#   web:
#     health: { http: /healthz }
#     endpoints: ["192.0.2.10:8000", "192.0.2.11:8000"]
