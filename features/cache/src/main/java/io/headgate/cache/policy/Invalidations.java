package io.headgate.cache.policy;

import io.headgate.http.HeaderId;
import io.headgate.http.ResponseHead;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the other resources that a successful unsafe request has changed (RFC 9111, section 4.4). */
public final class Invalidations {
    /** The scheme, authority, path and query of a URI reference (RFC 3986, appendix B). */
    private static final Pattern REFERENCE = Pattern.compile("([^:/?#]++:)?(?://([^/?#]*+))?([^?#]*+)(\\?[^#]*+)?");

    private Invalidations() {}

    /**
     * Returns the targets ({@code path?query}) in {@code Location} and {@code Content-Location} that are on the
     * request's host. Like a purge, this ignores the scheme and the port.
     */
    public static List<String> targets(ResponseHead response, String authority, String requestTarget) {
        List<String> targets = new ArrayList<>(0);
        for (int id : new int[] {HeaderId.LOCATION, HeaderId.CONTENT_LOCATION}) {
            int line = response.find(id);
            if (line >= 0) {
                String reference =
                        EndpointLines.text(response.bytes(), response.valueStart(line), response.valueEnd(line));
                String target = resolve(reference, authority, requestTarget);
                if (target != null && !targets.contains(target)) {
                    targets.add(target);
                }
            }
        }
        return targets;
    }

    /** RFC 3986, section 5.2.2. */
    private static @Nullable String resolve(String reference, String authority, String requestTarget) {
        Matcher parts = REFERENCE.matcher(reference);
        if (!parts.lookingAt()) {
            return null;
        }
        String scheme = parts.group(1);
        String otherAuthority = parts.group(2);
        String path = parts.group(3);
        String query = Objects.requireNonNullElse(parts.group(4), "");
        if (otherAuthority != null) {
            boolean isHttp = scheme == null || scheme.equalsIgnoreCase("http:") || scheme.equalsIgnoreCase("https:");
            String otherHost = host(otherAuthority.substring(otherAuthority.lastIndexOf('@') + 1));
            return isHttp && otherHost.equalsIgnoreCase(host(authority)) ? withoutDots(path) + query : null;
        }
        if (scheme != null) {
            return null;
        }
        int queryStart = requestTarget.indexOf('?');
        String base = queryStart < 0 ? requestTarget : requestTarget.substring(0, queryStart);
        if (path.isEmpty()) {
            return query.isEmpty() ? requestTarget : base + query;
        }
        return withoutDots(path.startsWith("/") ? path : base.substring(0, base.lastIndexOf('/') + 1) + path) + query;
    }

    private static String host(String authority) {
        int colon = authority.lastIndexOf(':');
        return colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority;
    }

    /** RFC 3986, section 5.2.4. */
    private static String withoutDots(String path) {
        List<String> kept = new ArrayList<>();
        String[] segments = path.split("/", -1);
        for (int i = 1; i < segments.length; i++) {
            if (segments[i].equals("..") && !kept.isEmpty()) {
                kept.removeLast();
            }
            if (!segments[i].equals(".") && !segments[i].equals("..")) {
                kept.add(segments[i]);
            } else if (i == segments.length - 1) {
                kept.add("");
            }
        }
        return "/" + String.join("/", kept);
    }
}
