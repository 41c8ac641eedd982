/** Measures a node's memory for the account in {@code io.headgate.proxy.memory}, and reports it to operators. */
@NullMarked
package io.headgate.node.memory;

import org.jspecify.annotations.NullMarked;
