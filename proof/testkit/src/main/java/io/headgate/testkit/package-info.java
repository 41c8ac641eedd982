/**
 * Support for the tests of all modules: ports that no concurrent test takes ({@code FreePorts}), skipping of tests
 * whose external programs are not installed ({@code Counterparts}), and the size and seed of searches at the current
 * level of {@code ./verify} ({@code TestLevel}). {@code StubBackend} is an HTTP server with scripted responses.
 * {@code MeasurementTable} prints the results of scale tests.
 */
@NullMarked
package io.headgate.testkit;

import org.jspecify.annotations.NullMarked;
