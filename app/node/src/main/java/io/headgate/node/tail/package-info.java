/** Connects the request tail of {@link io.headgate.systables.tail} to the proxy, the admin API and other nodes. */
@NullMarked
package io.headgate.node.tail;

import org.jspecify.annotations.NullMarked;
