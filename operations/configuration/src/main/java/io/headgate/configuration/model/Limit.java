package io.headgate.configuration.model;

import io.headgate.configuration.yaml.Source;

/** What routes and pools name to bound their requests. */
public sealed interface Limit permits LimitConfig, ConcurrencyConfig {
    Source source();

    String name();

    /** The part of it that less important requests get however many important ones come, {@code 0..100}. */
    int minSharePercent();
}
