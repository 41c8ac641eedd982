/**
 * The entries that members write to their logs and the messages that they exchange, with their encodings. {@code
 * ClusterFormats} lists since which format each of them exists. Nothing here has state or does I/O.
 */
@NullMarked
package io.headgate.replica.protocol;

import org.jspecify.annotations.NullMarked;
