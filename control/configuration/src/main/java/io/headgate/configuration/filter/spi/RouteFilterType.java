package io.headgate.configuration.filter.spi;

import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.stats.RouteStats;
import io.headgate.telemetry.StatusColumn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A filter type that one key of a route configures: its key, reader, schema, compiler, status and metrics. Stateless.
 *
 * @param <S> the record of one route's settings; no other type uses it
 */
public non-sealed interface RouteFilterType<S extends Record> extends FilterType {
    /** Returns the key in a route. It also names the schema definition, the list in the status and the SQL table. */
    String key();

    Class<S> settingsType();

    /**
     * Returns whether the filter handles every request unless the route has a pool. A route with such a key needs no
     * other action, and a host cannot have it as a default.
     */
    default boolean isAction() {
        return false;
    }

    /** Returns whether the key applies only to routes with a pool or a split. Other routes do not inherit it. */
    default boolean needsPool() {
        return false;
    }

    /** Reads the key's value. Returns null if it is invalid, after reporting each problem to {@code value}. */
    @Nullable
    S read(YamlValue value, RouteScope scope);

    /** Returns the settings for {@code off}, or null if that means the same as no key. */
    default @Nullable S whenOff() {
        return null;
    }

    /** Returns the JSON Schema of the key's value. {@code SchemaTest} copies it into {@code front.schema.json}. */
    String schema();

    /** Creates the filter of one route. */
    HttpFilter compile(S settings);

    /** Returns the factory for the routes of a configuration. By default, each route with the key gets a filter. */
    default FilterProvider.Factory factory(Configuration configuration) {
        return (_, route) -> route.filter(settingsType()).map(this::compile).orElse(null);
    }

    /** Returns whether a route without the key has used the feature by default, and so gets a status row too. */
    default boolean hasActed(RouteStats counters) {
        return false;
    }

    /** Returns the status columns and metrics of each route that has the key, apart from its host and name. */
    List<StatusColumn<FilterRow>> columns();
}
