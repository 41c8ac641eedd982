package io.headgate.configuration.filter.spi;

import io.headgate.configuration.model.ObjectKind;

/**
 * A filter type whose state belongs to the node and is shared by routes, such as rate limits. Named top-level objects
 * configure it, and the component that runs them is its {@link FilterProvider} and reports their status.
 *
 * @param kind declares the key and the schema definition of those objects
 */
public record NodeFilterType(ObjectKind<?> kind) implements FilterType {}
