listeners: { web: { bind: "127.0.0.1:8080" } }
hosts: { "*": { routes: [{ respond: { body: ok } }] } }
delivery: { quota: 10KiB, allow-networks: ["10.0.0.1/8"], trust: missing.pem }
