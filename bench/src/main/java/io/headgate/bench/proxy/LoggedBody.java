package io.headgate.bench.proxy;

/**
 * The backend's small body, from a virtual host that writes an access log in the combined format. The host has an
 * address of its own, so that the other scenarios write no log.
 */
enum LoggedBody implements RequestedBody {
    COMBINED;

    static final String HOST = "127.0.0.3";

    @Override
    public String path() {
        return NginxBackend.Body.SMALL.path();
    }

    /** nginx writes each line at once, which is its default. */
    static String nginxServer(ProxyEnvironment site) {
        return """
                server {
                  listen %s:%d backlog=4096;
                  access_log access.log combined;
                  location / { proxy_pass http://back; }
                }
                """.formatted(HOST, site.httpPort());
    }

    static String headgateListener(ProxyEnvironment site) {
        return "  logged: { bind: '%s:%d' }\n".formatted(HOST, site.httpPort());
    }

    static String headgateHost() {
        return """

                  "%s":
                    listeners: [logged]
                    access-log: { path: access.log, format: combined }
                    routes: [{ pool: b }]
                """.formatted(HOST);
    }
}
