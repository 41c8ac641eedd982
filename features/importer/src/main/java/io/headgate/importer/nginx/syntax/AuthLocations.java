package io.headgate.importer.nginx.syntax;

import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/** The locations of one server that {@code auth_request} names. Immutable. */
public final class AuthLocations {
    private final Set<String> paths = new HashSet<>();

    /** The targets of the internal redirects that keep a request's body. */
    private final NavigableSet<String> targets = new TreeSet<>();

    private final boolean hasVariableTarget;

    public AuthLocations(NginxScope server) {
        server.find("auth_request").ifPresent(inherited -> paths.add(inherited.lastArg()));
        server.block().descendants().forEach(directive -> {
            switch (directive.name()) {
                case "auth_request" -> paths.add(directive.lastArg());
                case "try_files" -> targets.add(directive.lastArg());
                case "index" -> targets.addAll(directive.args());
                case "rewrite" -> {
                    if (directive.args().size() > 1 && !directive.lastArg().matches("permanent|redirect|break")) {
                        targets.add(directive.arg(1));
                    }
                }
                default -> {}
            }
        });
        hasVariableTarget = targets.stream().anyMatch(target -> target.matches("(?s)/?\\$(?!scheme).*"));
    }

    /** Returns whether the location has the path of an {@code auth_request}. */
    public boolean contains(NginxScope location) {
        return location.block().name().equals("location")
                && paths.contains(location.block().lastArg());
    }

    /** Returns whether it is one of these locations, and no client or rewrite leads a request with a body to it. */
    public boolean getsNoBodies(NginxScope location) {
        if (!contains(location) || location.find("internal").isEmpty() || hasVariableTarget) {
            return false;
        }
        String path = location.block().lastArg();
        return targets.subSet(path, path + Character.MAX_VALUE).isEmpty();
    }
}
