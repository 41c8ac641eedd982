/**
 * The scalability benchmark, {@code SizesBenchmark}, which compares Headgate with itself on growing inputs.
 *
 * <p>A {@code SizeTrial} gives an input of a certain size to a Headgate that the {@code SizeTrialContext} has started.
 * {@code SizeSeries} checks that the cost grows no faster than the work behind it.
 */
@NullMarked
package io.headgate.bench.sizes;

import org.jspecify.annotations.NullMarked;
