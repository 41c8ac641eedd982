package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.request.CaddyMatchers;
import io.headgate.importer.caddy.request.NoEquivalentException;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.caddy.syntax.CaddyValues;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.Units;
import io.headgate.importer.output.ValueTemplate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Translates {@code rate_limit} of the plugin caddy-ratelimit. Stateless. */
final class RateLimitDirective {
    private static final int MAX_EVENTS = 10_000_000;

    private RateLimitDirective() {}

    /**
     * Returns the names of the limits for the zones that match the requests of a branch.
     *
     * @throws NoEquivalentException if a limit cannot count the same requests
     */
    static List<String> limits(CaddyDirective directive, ChainState state, SiteContext context) {
        directive.translated();
        if (directive.children("zone").isEmpty() || !directive.args().isEmpty()) {
            throw new NoEquivalentException("The importer knows only rate_limit with zones. Write it as a limit.");
        }
        directive.entry().differs("A token bucket on each node replaces the sliding window, and sends its own 429.");
        List<String> limits = new ArrayList<>();
        for (CaddyDirective zone : directive.children("zone")) {
            boolean matches = zone.children("match").isEmpty()
                    || zone.children("match").stream()
                            .anyMatch(match -> CaddyMatchers.matches(
                                    new CaddyDirective("@", match.args(), match.children(), match.entry()),
                                    state.request(),
                                    CaddyMatchers.Purpose.RESTRICTION));
            if (matches) {
                limits.add(context.limit(zone.arg(0), limit(zone, state)));
            }
        }
        return limits;
    }

    private static OutputMap limit(CaddyDirective zone, ChainState state) {
        CaddyDirective count = required(zone, "events");
        int events = CaddyValues.number(count, count.arg(0), 1, MAX_EVENTS);
        Duration window = CaddyValues.duration(required(zone, "window"));
        if (window.toSeconds() == 0
                || zone.children().stream().anyMatch(option -> option.name().endsWith("_prefix"))) {
            throw new NoEquivalentException("The importer translates windows of at least a second, without prefixes.");
        }
        List<String> key = zone.children("key").stream()
                .flatMap(option -> state.placeholders().template(option.arg(0)).parts().stream())
                .flatMap(part -> part instanceof ValueTemplate.Variable(var name)
                        ? Stream.of(keyPart(name))
                        : Stream.<String>empty())
                .distinct()
                .toList();
        return OutputMap.of("rate", events + "/" + Units.duration(Duration.ofSeconds(window.toSeconds())))
                .put("burst", events)
                .put("key", key.isEmpty() ? List.of("all") : key)
                .source(zone.entry());
    }

    private static CaddyDirective required(CaddyDirective zone, String option) {
        return zone.children(option).stream()
                .findFirst()
                .orElseThrow(() -> new NoEquivalentException("The zone has no " + option + "."));
    }

    private static String keyPart(String variable) {
        if (variable.matches("(header|cookie|query|map)\\..*")) {
            return variable.replaceFirst("\\.", ":");
        }
        return switch (variable) {
            case "client", "peer" -> "client";
            case "host", "authority" -> "host";
            default -> throw new NoEquivalentException("The key of a limit cannot contain " + variable + ".");
        };
    }
}
