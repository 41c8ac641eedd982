package io.headgate.configuration.model;

import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.pki.AddressText;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one upstream server of a pool.
 *
 * @param site the site it stands in; null: the unnamed one
 * @param weight its share against the pool's others, {@code 1..1000}
 * @param drain true: keeps the clients it has by persistence, gets no new ones
 */
public record EndpointConfig(
        SourcePosition source,
        EndpointAddress address,
        @Nullable String site,
        int weight,
        boolean drain) {

    public static final IntRange WEIGHT = new IntRange(1, 1_000);
    public static final int DEFAULT_WEIGHT = 1;

    public EndpointConfig {
        WEIGHT.check("weight", weight);
    }

    /** The same, but it gets no new clients. */
    public EndpointConfig leaving() {
        return new EndpointConfig(source, address, site, weight, /* drain= */ true);
    }

    /**
     * Returns its identifier in its pool: {@code site/address:port}. Consistent hashing, persistence cookies, gossip
     * and handover depend on this text, so it must not change between releases. {@link AddressText#canonical} formats
     * it for display.
     */
    public String id() {
        return id(address, site);
    }

    /** What an endpoint at this address is called. */
    public static String id(EndpointAddress address, @Nullable String site) {
        String host = address.host().indexOf(':') < 0 ? address.host() : "[" + address.host() + "]";
        return (site == null ? "" : site + "/") + host + ":" + address.port();
    }
}
