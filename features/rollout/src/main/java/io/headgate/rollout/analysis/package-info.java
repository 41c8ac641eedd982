/**
 * Detects that a node's traffic has become worse. {@code NodeSampler} turns counters into {@code SignalReading}s, and
 * {@code AnomalyDetector} tests each series of them against its past. No I/O.
 */
@NullMarked
package io.headgate.rollout.analysis;

import org.jspecify.annotations.NullMarked;
