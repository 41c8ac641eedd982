package io.headgate.configuration.delivery;

import io.headgate.configuration.model.CidrBlock;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings that all topics and subscriptions share.
 *
 * @param quotaBytes the space that events and their deliveries may take in the store
 * @param allowedNetworks where subscribers' URLs may lead, in addition to global unicast addresses
 * @param trust a file of the CAs that subscribers' certificates may chain to, in addition to the system's
 */
public record DeliveryConfig(
        long quotaBytes,
        List<CidrBlock> allowedNetworks,
        @Nullable Path trust) {
    public static final DeliveryConfig DEFAULT = new DeliveryConfig(2L << 30, List.of(), /* trust= */ null);
}
