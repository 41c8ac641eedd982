/** Transaction signatures (TSIG, RFC 8945) for zone transfers. Sans-I/O. */
@NullMarked
package io.headgate.dns.transfer;

import org.jspecify.annotations.NullMarked;
