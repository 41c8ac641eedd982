/**
 * Support for the tests of all modules: ports that no concurrent test takes ({@link io.headgate.testkit.FreePorts}),
 * the real programs that tests start ({@link io.headgate.testkit.Counterparts}), and the size and seed of searches at
 * the current level of {@code ./verify} ({@link io.headgate.testkit.TestLevel}).
 */
@NullMarked
package io.headgate.testkit;

import org.jspecify.annotations.NullMarked;
