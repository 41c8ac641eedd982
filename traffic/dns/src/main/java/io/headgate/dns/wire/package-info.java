/**
 * The DNS wire format and its text (presentation) format. Sans-I/O; depends on no other DNS package.
 *
 * <ul>
 *   <li>Values: {@code DnsName}, {@code ResourceRecord}, {@code RecordData}, {@code DnsRecordType}, {@code IpAddress}
 *       and {@code IpPrefix}. They are immutable, and their constructors reject invalid input.
 *   <li>Record data: {@code RdataParser} turns text into wire format, for zone files and the configuration alike, on
 *       the fields that {@code ZoneFileScanner} finds. {@code RdataCodec} converts between wire format and
 *       {@code RecordData}.
 *   <li>The client side: {@code AddressQuery} encodes a query for addresses and parses its response.
 *   <li>The hot path: {@code QueryParser}, {@code LookupName} and {@code CompressionPointers} work on byte arrays and
 *       allocate nothing after construction.
 * </ul>
 */
@NullMarked
package io.headgate.dns.wire;

import org.jspecify.annotations.NullMarked;
