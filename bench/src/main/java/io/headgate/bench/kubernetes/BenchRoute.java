package io.headgate.bench.kubernetes;

import java.util.UUID;

/**
 * An HTTPRoute with its own hostname. It sets a request header to its version, and the backend responds with the host
 * and that header, so a response shows which version of which route served it.
 */
record BenchRoute(int number) {
    /** The Services over which routes are spread. */
    static final int SERVICES = 50;

    /** The nginx directive that makes {@link #expectedBody}. */
    static final String BACKEND_RESPONSE = "return 200 \"$host $http_x_version\";";

    String name() {
        return "route-" + number;
    }

    String host() {
        return name() + ".example.com";
    }

    String service() {
        return serviceName(number % SERVICES);
    }

    static String serviceName(int index) {
        return "service-" + index;
    }

    /** Returns the route in version 0. */
    String manifest() {
        return """
                apiVersion: gateway.networking.k8s.io/v1
                kind: HTTPRoute
                metadata: {name: %s}
                spec:
                  parentRefs: [{name: web}]
                  hostnames: [%s]
                  rules:
                    - matches: [{path: {type: PathPrefix, value: /}}]
                      filters:
                        - type: RequestHeaderModifier
                          requestHeaderModifier: {set: [{name: x-version, value: "0"}]}
                      backendRefs: [{name: %s, port: 80}]
                """.formatted(name(), host(), service());
    }

    /** Returns the JSON patch that changes a route to this version. */
    static String patch(int version) {
        return """
                [{"op": "replace", "path": "/spec/rules/0/filters/0/requestHeaderModifier/set/0/value", "value": "%d"}]
                """.formatted(version);
    }

    String expectedBody(int version) {
        return host() + " " + version;
    }

    /** Returns this route as etcd stores it, given the stored JSON of another. */
    String copyOf(BenchRoute original, String json) {
        return json.replace(quoted(original.name()), quoted(name()))
                .replace(quoted(original.host()), quoted(host()))
                .replace(quoted(original.service()), quoted(service()))
                .replaceFirst("\"uid\":\"[^\"]+\"", "\"uid\":\"" + UUID.randomUUID() + "\"");
    }

    private static String quoted(String text) {
        return '"' + text + '"';
    }
}
