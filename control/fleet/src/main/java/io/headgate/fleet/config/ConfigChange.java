package io.headgate.fleet.config;

import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.objects.ConfigObjectId;
import java.time.Duration;
import java.time.Instant;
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
     * Sets or removes one owner's drain of a site, by the rules of {@link SiteDrains}.
     *
     * @param how null to undrain
     * @param gradually the start and duration of the clients' return after an undrain, which begins at the share that
     *     is away then; null for all at once
     * @param excludes the new value of {@link SiteDrains#isExcluded}; null keeps it
     */
    record Drain(
            String site,
            @Nullable SiteDrain how,
            DrainOwner owner,
            SiteDrain.@Nullable Return gradually,
            @Nullable Boolean excludes)
            implements ConfigChange {
        public Drain {
            if (how != null && gradually != null) {
                throw new IllegalArgumentException("a drain of " + site + " cannot return its clients");
            }
        }

        public Drain(String site, @Nullable SiteDrain how, DrainOwner owner, SiteDrain.@Nullable Return gradually) {
            this(site, how, owner, gradually, /* excludes= */ null);
        }

        /** Returns a drill's change that also starts or ends the site's exclusion. */
        public static Drain byDrill(String site, @Nullable SiteDrain how, boolean excludes) {
            return new Drain(site, how, DrainOwner.DRILL, /* gradually= */ null, excludes);
        }

        public Drain(String site, @Nullable SiteDrain how, DrainOwner owner) {
            this(site, how, owner, /* gradually= */ null);
        }

        /** Returns an operator's undrain, which is gradual from now unless {@code over} is null. */
        public static Drain undrain(String site, Instant now, @Nullable Duration over) {
            return new Drain(
                    site,
                    /* how= */ null,
                    DrainOwner.OPERATOR,
                    over == null ? null : SiteDrain.Return.startingAt(now, over));
        }

        /** Creates an operator's change. */
        public Drain(String site, @Nullable SiteDrain how) {
            this(site, how, DrainOwner.OPERATOR);
        }

        @Override
        public ConfigObjectId object() {
            return new ConfigObjectId("sites", site);
        }
    }

    /** Removes a gradual return that is complete, unless the site has another one by now. */
    record EndReturn(String site, SiteDrain.Return complete) implements ConfigChange {
        @Override
        public ConfigObjectId object() {
            return new ConfigObjectId("sites", site);
        }
    }

    /**
     * Drains or undrains one of the endpoints that a pool's definition lists.
     *
     * @param endpoint its address, optionally behind its site and a slash
     */
    record DrainEndpoint(String pool, String endpoint, boolean isDrained) implements ConfigChange {
        /** Returns the default message for the history. */
        public String summary() {
            return (isDrained ? "drain" : "undrain") + " endpoint " + endpoint + " of pool " + pool;
        }

        @Override
        public ConfigObjectId object() {
            return new ConfigObjectId("pools", pool);
        }
    }

    /**
     * Replaces all endpoints of a pool, or those at one site. A retained endpoint keeps its weight and other settings.
     *
     * @param site the site of the endpoints; null if the pool does not list them by site
     * @param endpoints the complete new list; new endpoints are appended in this order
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
     * Changes the numbers of a limit or of one of its plans. A null value stays unchanged.
     *
     * @param limit the name of a limit, or {@code LIMIT:PLAN}
     * @param rate such as {@code 100/s}
     * @param quota such as {@code 1000/month}
     */
    record Quota(
            String limit,
            @Nullable String rate,
            @Nullable Integer burst,
            @Nullable String quota) implements ConfigChange {
        /** Changes a rate limit. */
        public Quota(String limit, @Nullable String rate, @Nullable Integer burst) {
            this(limit, rate, burst, /* quota= */ null);
        }

        @Override
        public ConfigObjectId object() {
            int colon = limit.indexOf(':');
            return new ConfigObjectId("limits", colon < 0 ? limit : limit.substring(0, colon));
        }

        /** Returns null if the change is to the limit itself. */
        @Nullable
        String plan() {
            int colon = limit.indexOf(':');
            return colon < 0 ? null : limit.substring(colon + 1);
        }
    }

    /**
     * Creates or replaces an object.
     *
     * @param value a JSON tree of maps, lists, strings, numbers, booleans and nulls
     */
    record Put(ConfigObjectId object, SequencedMap<String, @Nullable Object> value) implements ConfigChange {
        public Put {
            value = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(value));
        }
    }

    /** Removes an object. */
    record Remove(ConfigObjectId object) implements ConfigChange {}
}
