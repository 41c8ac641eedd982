/**
 * The overload benchmark: thousands of slow and aborting clients against a proxy in a memory cgroup.
 *
 * <p>{@code OverloadRun} starts an {@code OverloadSubject} in a {@code MemoryCgroup}, and {@code OverloadBackend} as a
 * process outside it. {@code ClientCrowd} applies the load, while {@code SteadyClient} and {@code NodeProbes} measure
 * the service that remains. Both kinds of clients use {@code PacedConnection}, and every body is a {@code SeededBody}
 * that its receiver verifies. {@code OverloadResult} decides which conditions a subject has missed.
 */
@NullMarked
package io.headgate.bench.overload;

import org.jspecify.annotations.NullMarked;
