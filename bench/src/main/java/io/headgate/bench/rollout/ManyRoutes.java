package io.headgate.bench.rollout;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.BlockingHttpConnection;
import io.headgate.bench.proxy.NginxBackend;
import java.io.IOException;

/**
 * The configuration that all subjects serve: hosts with 50 routes each, and a default host that gets the load.
 *
 * @param backendPort the port of the {@link NginxBackend}
 */
record ManyRoutes(int hosts, int backendPort) {
    static final int ROUTES_PER_HOST = 50;
    static final String PATH = NginxBackend.Body.SMALL.path();

    /** A change of a host that does not get the load. */
    static final String HARMLESS = "hosts: { new.test: { routes: [{ respond: { body: new } }] } }\n";

    static final String HARMFUL = "hosts: { \"*\": { routes: [{ respond: { status: 503 } }] } }\n";

    /** Returns Headgate's shared configuration. Its bake time outlasts the benchmark. */
    String headgate(int port) {
        var text = new StringBuilder("""
                rollout: { bake: 24h }
                announce: 0s
                listeners: { web: { bind: "127.0.0.1:%d" } }
                pools: { back: { endpoints: ["127.0.0.1:%d"] } }
                hosts:
                  "*": { routes: [{ pool: back }] }
                """.formatted(port, backendPort));
        for (int host = 0; host < hosts; host++) {
            text.append("  h%d.test:\n    routes:\n".formatted(host));
            for (int route = 0; route < ROUTES_PER_HOST; route++) {
                text.append("      - { match: { path: /r%d }, pool: back, rewrite: { path: %s } }\n"
                        .formatted(route, PATH));
            }
        }
        return text.toString();
    }

    /** Returns the directives of nginx's {@code http} block. */
    String nginx(int port) {
        var text = new StringBuilder("""
                upstream back { server 127.0.0.1:%d; keepalive 256; keepalive_requests 1000000000; }
                proxy_http_version 1.1;
                proxy_set_header Connection "";
                proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
                proxy_set_header X-Forwarded-Proto $scheme;
                proxy_set_header X-Request-ID $request_id;
                server_names_hash_max_size 65536;
                server { listen 127.0.0.1:%d default_server; location / { proxy_pass http://back; } }
                """.formatted(backendPort, port));
        for (int host = 0; host < hosts; host++) {
            text.append("server {\n  listen 127.0.0.1:%d;\n  server_name h%d.test;\n".formatted(port, host));
            for (int route = 0; route < ROUTES_PER_HOST; route++) {
                text.append("  location /r%d { proxy_pass http://back%s; }\n".formatted(route, PATH));
            }
            text.append("}\n");
        }
        return text.toString();
    }

    /** Requests each route once, because a rollout does not analyse a host that has never had a request. */
    void visit(int port) throws IOException {
        try (var connection = new BlockingHttpConnection(port)) {
            for (int host = 0; host < hosts; host++) {
                for (int route = 0; route < ROUTES_PER_HOST; route++) {
                    int status =
                            connection.get("h" + host + ".test", "/r" + route).status();
                    if (status != 200) {
                        throw new BenchFailure(
                                "h%d.test/r%d: status %d (expected: 200)".formatted(host, route, status));
                    }
                }
            }
        }
    }
}
