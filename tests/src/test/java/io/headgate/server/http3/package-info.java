/** System tests of HTTP/3, with curl, ngtcp2's client and Chromium against a node in its own process. */
@NullMarked
package io.headgate.server.http3;

import org.jspecify.annotations.NullMarked;
