/**
 * Exports the spans that the proxy records to an OpenTelemetry collector.
 *
 * <p>{@code settings} combines the configuration with the standard {@code OTEL_*} variables, {@code otlp} encodes and
 * decodes messages, {@code export} queues, batches and sends them, and {@code node} makes that a part of a node.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>The OpenTelemetry SDK is not used.</b> Its objects for each span and attribute would cost more than
 *       proxying the request does.
 *   <li><b>A node never rejects a configuration because of its environment.</b> That would also keep later revisions,
 *       such as a drain, from it. An unusable variable is reported instead.
 *   <li><b>Spans are not stored.</b> A collector next to the node can bridge an outage better.
 * </ul>
 */
@NullMarked
package io.headgate.tracing;

import org.jspecify.annotations.NullMarked;
