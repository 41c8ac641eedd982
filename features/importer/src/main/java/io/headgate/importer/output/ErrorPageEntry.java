package io.headgate.importer.output;

import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Writes an entry of {@code error-pages} whose page is a route. With {@code as: target} that route is a fallback, which
 * a request does not reach once its body has gone to a pool. So the entry names the status of a fixed response.
 * Stateless.
 */
public final class ErrorPageEntry {
    private static final Set<Long> WITHOUT_BODY = Set.of(204L, 205L, 304L);

    private ErrorPageEntry() {}

    /**
     * Returns an entry that sends the response of {@code page} with its own status.
     *
     * @param replaced the value of {@code status}
     * @param name supplies the value of {@code internal-redirect.route}, if the entry needs the route
     * @param differs receives each difference from a server that can replace the response to any request
     */
    public static OutputMap of(Object replaced, OutputMap page, Supplier<Object> name, Consumer<String> differs) {
        OutputMap entry = OutputMap.of("status", replaced);
        Object sent = page.map(page.has("redirect") ? "redirect" : "respond").get("status");
        boolean hasNoBody = sent instanceof Long status && WITHOUT_BODY.contains(status);
        if (sent != null && hasNoBody && page.entries().keySet().equals(Set.of("respond"))) {
            return entry.put("as", sent);
        }
        entry.put("internal-redirect", OutputMap.of("route", name.get()));
        if (page.has("drop")) {
            return entry;
        }
        if (sent == null || hasNoBody) {
            differs.accept("A request with a body keeps the original response, unless the route has buffer.");
            return entry.put("as", "target");
        }
        if (page.toString().contains("${method}")) {
            differs.accept("The page is requested with GET or HEAD, so it shows that method.");
        }
        return sent.equals(entry.get("status")) ? entry : entry.put("as", sent);
    }
}
