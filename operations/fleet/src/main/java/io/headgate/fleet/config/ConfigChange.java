package io.headgate.fleet.config;

import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.objects.ConfigObjectId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * A typed change that a program makes to one object of the shared configuration. Everything that it does not mention
 * stays as its author wrote it, in the same order. {@link ConfigEditor#apply(List, boolean, ConfigEditor.Attribution)}
 * applies changes and validates the whole configuration, as it does for an operator's edits.
 */
public sealed interface ConfigChange {
    /** The object that it changes. */
    ConfigObjectId object();

    /**
     * Has a site drained, or brings it back.
     *
     * @param how null: clients come again
     */
    record Drain(String site, @Nullable SiteDrain how) implements ConfigChange {
        @Override
        public ConfigObjectId object() {
            return new ConfigObjectId("sites", site);
        }
    }

    /**
     * Gives a pool other endpoints, all of them or those at one site. An endpoint that stays keeps its weight and what
     * else is said of it.
     *
     * @param site whose endpoints these are; null: the pool's endpoints have no sites
     * @param endpoints all that shall be there, in the order in which new ones are added
     */
    record Endpoints(String pool, @Nullable String site, List<EndpointAddress> endpoints) implements ConfigChange {
        public Endpoints {
            endpoints = List.copyOf(endpoints);
        }

        @Override
        public ConfigObjectId object() {
            return new ConfigObjectId("pools", pool);
        }
    }

    /**
     * Changes how much a limit lets through.
     *
     * @param rate such as {@code 100/s}; null: as it was
     * @param burst null: as it was
     */
    record Quota(
            String limit, @Nullable String rate, @Nullable Integer burst) implements ConfigChange {
        @Override
        public ConfigObjectId object() {
            return new ConfigObjectId("limits", limit);
        }
    }

    /**
     * Puts an object in the place of the one that is there, if there is one.
     *
     * @param value as JSON has it: maps, lists, texts, numbers, booleans and nulls
     */
    record Put(ConfigObjectId object, SequencedMap<String, @Nullable Object> value) implements ConfigChange {
        public Put {
            value = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(value));
        }
    }

    /** Takes an object away. */
    record Remove(ConfigObjectId object) implements ConfigChange {}
}
