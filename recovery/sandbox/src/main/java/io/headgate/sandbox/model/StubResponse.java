package io.headgate.sandbox.model;

/**
 * A canned response of the egress stub to outbound HTTP requests for a host and path prefix. The first match is used.
 *
 * @param host of the request, such as {@code api.payments.example}; {@code *} for every one
 * @param path that the request's begins with; {@code /} for every one
 * @param status {@code 200..599}
 * @param contentType of the body
 * @param body as text
 */
public record StubResponse(String host, String path, int status, String contentType, String body) {
    /** An empty object in JSON: most clients of APIs go on with that. */
    public static final StubResponse EMPTY = new StubResponse("*", "/", 200, "application/json", "{}");

    public StubResponse {
        if (status < 200 || status > 599) {
            throw new IllegalArgumentException("status: " + status + " (expected: 200..599)");
        }
        if (!path.startsWith("/")) {
            throw new IllegalArgumentException("path: " + path + " (expected: a path that starts with /)");
        }
        if (contentType.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "content-type: contains a control character (expected: a media type such as text/plain)");
        }
    }

    public boolean fits(String itsHost, String itsPath) {
        return (host.equals("*") || HostFormat.normalize(host).equalsIgnoreCase(itsHost)) && itsPath.startsWith(path);
    }
}
