package io.headgate.configuration.model;

import io.headgate.configuration.yaml.SourcePosition;
import java.util.List;
import java.util.Optional;

/**
 * The configuration of one route of a virtual host: the requests that it matches and how they are handled.
 *
 * @param name unique within its host; without a name in the file {@code shop.example.com[0]}, counted from 0
 * @param limits names of the limits that its requests are counted against; only on a route to a pool
 * @param priority of its requests; the default on a route to no pool
 * @param filters the settings of the filters that the route's own keys configure, one record per filter type
 * @param requestEdits applied before the request is forwarded
 * @param responseEdits applied before the response is sent, generated ones included
 */
public record RouteConfig(
        SourcePosition source,
        String name,
        MatchConfig match,
        ActionConfig action,
        List<String> limits,
        PriorityConfig priority,
        List<Record> filters,
        HeaderEditsConfig requestEdits,
        HeaderEditsConfig responseEdits) {
    public RouteConfig {
        limits = List.copyOf(limits);
        filters = List.copyOf(filters);
    }

    /** Returns the route's settings for one filter type, if it has that type's key. */
    public <S extends Record> Optional<S> filter(Class<S> settingsType) {
        for (Record settings : filters) {
            if (settingsType.isInstance(settings)) {
                return Optional.of(settingsType.cast(settings));
            }
        }
        return Optional.empty();
    }

    /** The pools that it names, in the order of the file. */
    public List<String> pools() {
        return switch (action) {
            case ActionConfig.ToPool(var pool, var _) -> List.of(pool);
            case ActionConfig.Split(var shares, var _) ->
                shares.stream().map(ActionConfig.WeightedPool::pool).toList();
            case ActionConfig.RedirectTo _, ActionConfig.Respond _ -> List.of();
        };
    }
}
