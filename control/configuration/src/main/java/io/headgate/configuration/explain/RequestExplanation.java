package io.headgate.configuration.explain;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The routing of one request.
 *
 * @param host null if no host matches, or the listener responds without one
 * @param route null if no route gets the request
 * @param outcome what happens to the request, as a sentence
 * @param pools those to which the route forwards
 * @param candidates routes of the host: the selected one, those that match the path, then the others
 * @param omitted the number of further routes
 * @param cache null unless the route has a cache
 */
public record RequestExplanation(
        String listener,
        @Nullable String host,
        @Nullable String route,
        String outcome,
        List<String> pools,
        List<Candidate> candidates,
        int omitted,
        @Nullable CacheExplanation cache) {

    /**
     * One route of the host.
     *
     * @param conditions see {@link MatchSummary}
     * @param reason why the route gets the request, or the first reason why it does not
     */
    public record Candidate(String route, String conditions, boolean isSelected, String reason) {}

    static RequestExplanation withoutRoute(String listener, @Nullable String host, String outcome) {
        return new RequestExplanation(
                listener, host, /* route= */ null, outcome, List.of(), List.of(), 0, /* cache= */ null);
    }
}
