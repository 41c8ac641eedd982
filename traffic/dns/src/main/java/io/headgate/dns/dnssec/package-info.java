/**
 * DNSSEC keys, signatures and denials (RFC 4033 to 4035, RFC 9824). Sans-I/O: times are arguments.
 *
 * <p>{@code ZoneKeys} lists the keys that a zone publishes and signs with at one moment, and {@code RecordSigner}
 * signs an RRset with them. A {@code SignedZone} keeps the signatures of the names in a zone. Those of other names,
 * which are denials and the answers of wildcards, share the server's bounded {@code SignatureCache}.
 */
@NullMarked
package io.headgate.dns.dnssec;

import org.jspecify.annotations.NullMarked;
