/**
 * The parts that all benchmarks share: command line, rounds and reports.
 *
 * <p>A {@code BenchSubject} is a program under test: a {@code HeadgateBuild} or a peer. A scenario is one row of a
 * report. {@code RoundRunner} warms the subjects up and then measures them in rounds, alternating in {@code TimeSlices}
 * so that changes in the machine's speed affect all alike. {@code ComparisonReport} formats the medians, and {@code
 * VariantRatios} compares builds of Headgate.
 */
@NullMarked
package io.headgate.bench.harness;

import org.jspecify.annotations.NullMarked;
