package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.request.CaddyMatchers;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import java.util.ArrayList;
import java.util.List;

/** The order in which Caddy runs the directives of a block. A directive that it does not know comes first. */
public final class DirectiveOrder {
    private final List<String> names = new ArrayList<>(List.of(("tracing map vars fs root log_append skip_log log_skip"
                    + " log_name header request_body redir method rewrite uri try_files rate_limit basicauth basic_auth"
                    + " forward_auth request_header encode push intercept templates invoke handle route abort error"
                    + " respond metrics reverse_proxy php_fastcgi file_server acme_server")
            .split(" ", -1)));

    /** Applies the global option {@code order}. */
    public void change(CaddyDirective option) {
        String name = option.arg(0);
        names.remove(name);
        names.add(
                switch (option.arg(1)) {
                    case "first" -> 0;
                    case "last" -> names.size();
                    case "before" -> Math.max(0, position(option.arg(2)));
                    case "after" -> position(option.arg(2)) + 1;
                    default -> throw option.invalid(option.arg(1) + " (expected: first, last, before or after)");
                },
                name);
    }

    /** Sorts by insertion, as Caddy does with short lists, because its comparison is not a total order. */
    List<SiteHandler> sort(List<SiteHandler> handlers) {
        List<Ranked> sorted = new ArrayList<>();
        for (SiteHandler handler : handlers) {
            var ranked = new Ranked(handler, position(handler.kind()), onlyPath(handler));
            int index = sorted.size();
            while (index > 0 && ranked.precedes(sorted.get(index - 1))) {
                index--;
            }
            sorted.add(index, ranked);
        }
        return sorted.stream().map(Ranked::handler).toList();
    }

    private int position(String name) {
        return names.indexOf(name.equals("handle_path") ? "handle" : name);
    }

    /** A handler with the keys by which it is sorted. */
    private record Ranked(SiteHandler handler, int position, String path) {
        boolean precedes(Ranked other) {
            if (!handler.kind().equals(other.handler.kind())) {
                return position < other.position;
            }
            // The last value of a variable counts, so the most specific one is set last.
            return isMoreSpecificThan(other) != handler.kind().equals("vars");
        }

        private boolean isMoreSpecificThan(Ranked other) {
            if (path.isEmpty() || other.path.isEmpty()) {
                return handler.matcher() != null && other.handler.matcher() == null;
            }
            int stem = stemLength();
            boolean hasSameStem = stem == other.stemLength() && path.regionMatches(0, other.path, 0, stem);
            return hasSameStem ? path.length() < other.path.length() : stem > other.stemLength();
        }

        private int stemLength() {
            return path.length() - (path.endsWith("*") ? 1 : 0);
        }
    }

    /** Returns the pattern of a matcher that has exactly one, or else the empty string. */
    private static String onlyPath(SiteHandler handler) {
        if (handler.matcher() == null) {
            return "";
        }
        List<String> patterns = CaddyMatchers.pathPatterns(handler.matcher());
        return patterns.size() == 1 ? patterns.getFirst() : "";
    }
}
