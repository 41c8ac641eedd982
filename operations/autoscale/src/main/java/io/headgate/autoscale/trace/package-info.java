/**
 * Reads load traces, and converts their samples to one value per service and minute. {@code TraceReader} is the entry
 * point, and a {@code MinuteSink} receives the values of a service.
 */
@NullMarked
package io.headgate.autoscale.trace;

import org.jspecify.annotations.NullMarked;
