/**
 * Real DNS software for tests: Knot, NSD and BIND as the primary of a zone, Unbound as a validating resolver,
 * and BIND's {@code delv}. The validators trust only the anchors that a test gives them, and query only loopback.
 */
@NullMarked
package io.headgate.testkit.dns;

import org.jspecify.annotations.NullMarked;
