/**
 * The path from the event loops to the collector.
 *
 * <pre>
 * event loops -> SpanQueue -> BatchExporter (one thread encodes) -> CollectorClient (four requests, retries)
 * </pre>
 *
 * <p>A slow collector keeps the four requests busy. The queue then fills, and drops spans before they are encoded.
 */
@NullMarked
package io.headgate.tracing.export;

import org.jspecify.annotations.NullMarked;
