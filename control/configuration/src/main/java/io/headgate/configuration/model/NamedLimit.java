package io.headgate.configuration.model;

import io.headgate.configuration.model.RateLimitConfig.KeyPart;
import io.headgate.configuration.yaml.SourcePosition;
import java.util.List;

/** The configuration of a named rate limit, concurrency limit or quota, to which routes and pools refer. */
public sealed interface NamedLimit permits RateLimitConfig, ConcurrencyLimitConfig, QuotaConfig {
    SourcePosition source();

    String name();

    /** The part of it that less important requests get however many important ones come, {@code 0..100}. */
    int minSharePercent();

    /** Returns all that it reads from a request: the parts of its key, and what selects its plan. */
    default List<KeyPart> keyParts() {
        return List.of();
    }

    /** Returns whether it reads the authenticated user, and therefore cannot run before authentication. */
    default boolean needsIdentity() {
        return keyParts().stream()
                .anyMatch(part -> part instanceof KeyPart.User
                        || part instanceof KeyPart.Claim
                        || (part instanceof KeyPart.Mapped mapped
                                && mapped.value().usesUser()));
    }
}
