/** Tests of zone transfers from running nodes to real secondaries. */
@NullMarked
package io.headgate.server.transfer;

import org.jspecify.annotations.NullMarked;
