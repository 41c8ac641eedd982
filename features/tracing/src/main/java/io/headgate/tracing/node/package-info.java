/** The node component of tracing and its status. A node without tracing loads only this package. */
@NullMarked
package io.headgate.tracing.node;

import org.jspecify.annotations.NullMarked;
