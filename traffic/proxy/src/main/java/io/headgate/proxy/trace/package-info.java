/**
 * Records where the time of a request went, for OpenTelemetry traces and for the request tail.
 *
 * <p>A {@code TracePlan} gives each request a trace context and decides whether it is sampled. A request that is
 * sampled, or that a {@code RequestWatcher} wants, gets a {@code StepRecorder}. When the request ends, the recorder
 * passes its {@code RequestTrace} to the plan's {@code TraceSink} and to the watcher, which read it on their own
 * threads.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>Tracing is not a filter.</b> A filter sees neither unrouted requests nor attempts.
 *   <li><b>Event loops only copy.</b> Masking, formatting and encoding happen when a trace is read.
 *   <li><b>An untrusted client can name the trace, but not sample it.</b> Its sampled flag is ignored, and the decision
 *       is drawn at random instead of being derived from the trace id, which the client could choose.
 * </ul>
 */
@NullMarked
package io.headgate.proxy.trace;

import org.jspecify.annotations.NullMarked;
