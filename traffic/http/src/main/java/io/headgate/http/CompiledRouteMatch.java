package io.headgate.http;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** A route's compiled conditions other than its path, together with the route's target. Immutable. */
final class CompiledRouteMatch<T> {
    final T target;
    final int index;
    private final boolean anyMethod;
    private final EnumSet<RequestMethod> knownMethods;
    private final byte[][] otherMethods;
    private final List<HeaderMatcher> headers;
    private final List<QueryMatcher> query;

    CompiledRouteMatch(RouteMatch match, T target, int index) {
        this.target = target;
        this.index = index;
        anyMethod = match.methods().isEmpty();
        knownMethods = knownMethods(match.methods());
        otherMethods = match.methods().stream()
                .map(HttpChars::ascii)
                .filter(method -> RequestMethod.of(method, 0, method.length) == RequestMethod.OTHER)
                .toArray(byte[][]::new);
        headers = match.headers().stream().map(HeaderMatcher::new).toList();
        query = match.query().stream().map(QueryMatcher::new).toList();
    }

    private static EnumSet<RequestMethod> knownMethods(Set<String> methods) {
        var known = EnumSet.noneOf(RequestMethod.class);
        for (String method : methods) {
            known.add(RequestMethod.of(HttpChars.ascii(method), 0, method.length()));
        }
        known.remove(RequestMethod.OTHER);
        return known;
    }

    boolean matches(RequestHead head) {
        if (!anyMethod && !methodMatches(head)) {
            return false;
        }
        for (int i = 0; i < headers.size(); i++) {
            if (!headers.get(i).matches(head)) {
                return false;
            }
        }
        for (int i = 0; i < query.size(); i++) {
            if (!query.get(i).matches(head)) {
                return false;
            }
        }
        return true;
    }

    private boolean methodMatches(RequestHead head) {
        if (head.method() != RequestMethod.OTHER) {
            return knownMethods.contains(head.method());
        }
        for (byte[] method : otherMethods) {
            if (Arrays.equals(method, 0, method.length, head.bytes(), head.methodStart(), head.methodEnd())) {
                return true;
            }
        }
        return false;
    }
}
