/**
 * The settings of OpenTelemetry tracing: the top-level key {@code tracing}, and the same key of a host or route.
 *
 * <p>A setting that has a standard {@code OTEL_*} variable is null if the file omits it. Each node then takes it from
 * its own environment, which the configuration never sees.
 */
@NullMarked
package io.headgate.configuration.tracing;

import org.jspecify.annotations.NullMarked;
