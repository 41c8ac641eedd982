/** Tests of TLS session resumption between proxies, nodes and processes, with OpenSSL's and ngtcp2's clients. */
@NullMarked
package io.headgate.server.tickets;

import org.jspecify.annotations.NullMarked;
