package io.headgate.dns.wire;

/**
 * A record as a DNS message has it, of any class and type, including OPT and TSIG.
 *
 * @param ttlSeconds all 32 bits of the field, so it may be negative
 * @param data the RDATA, with uncompressed names; not validated otherwise
 * @param offset the start of the record in its message
 */
public record MessageRecord(DnsName owner, int type, int recordClass, int ttlSeconds, OctetString data, int offset) {}
