/** The readers of the key {@code tracing}, at the top level, in a node file, and in hosts and routes. */
@NullMarked
package io.headgate.configuration.tracing.read;

import org.jspecify.annotations.NullMarked;
