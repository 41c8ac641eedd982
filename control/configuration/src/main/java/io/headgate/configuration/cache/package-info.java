/** The top-level key {@code cache}, which sizes a node's response cache. */
@NullMarked
package io.headgate.configuration.cache;

import org.jspecify.annotations.NullMarked;
