package io.headgate.dns.wire;

import java.util.ArrayList;
import java.util.List;

/** Encodes, decodes and validates DNS record data (RDATA) in wire format, with uncompressed names. Stateless. */
public final class RdataCodec {
    private RdataCodec() {}

    /** Appends data. */
    public static void append(RecordData data, WireBuffer out) {
        switch (data) {
            case RecordData.A(var address) -> out.u32(address.bits());
            case RecordData.Aaaa(var address) -> {
                out.u32(address.high() >>> 32);
                out.u32(address.high());
                out.u32(address.low() >>> 32);
                out.u32(address.low());
            }
            case RecordData.Ns(var host) -> host.appendTo(out);
            case RecordData.Cname(var target) -> target.appendTo(out);
            case RecordData.Ptr(var target) -> target.appendTo(out);
            case RecordData.Mx(int preference, var exchange) -> {
                out.u16(preference);
                exchange.appendTo(out);
            }
            case RecordData.Txt(var strings) ->
                strings.forEach(string -> {
                    out.u8(string.length());
                    string.appendTo(out);
                });
            case RecordData.Srv(int priority, int weight, int port, var target) -> {
                out.u16(priority);
                out.u16(weight);
                out.u16(port);
                target.appendTo(out);
            }
            case RecordData.Raw(var _, var octets) -> octets.appendTo(out);
            case RecordData.Soa soa -> {
                soa.primary().appendTo(out);
                soa.mailbox().appendTo(out);
                out.u32(soa.serial());
                out.u32(soa.refreshSeconds());
                out.u32(soa.retrySeconds());
                out.u32(soa.expireSeconds());
                out.u32(soa.minimumSeconds());
            }
        }
    }

    /**
     * The data in {@code octets[from..to)}, which have passed {@link #check}.
     *
     * @param code of their type
     */
    public static RecordData read(int code, byte[] octets, int from, int to) {
        return switch (DnsRecordType.of(code)) {
            case A -> new RecordData.A(new IpAddress.V4((int) u32(octets, from)));
            case AAAA -> new RecordData.Aaaa(IpAddress.V6.of(octets, from));
            case NS -> new RecordData.Ns(DnsName.ofWire(octets, from, to));
            case CNAME -> new RecordData.Cname(DnsName.ofWire(octets, from, to));
            case PTR -> new RecordData.Ptr(DnsName.ofWire(octets, from, to));
            case MX -> new RecordData.Mx(u16(octets, from), DnsName.ofWire(octets, from + 2, to));
            case TXT -> {
                List<OctetString> strings = new ArrayList<>();
                for (int at = from; at < to; at += 1 + (octets[at] & 0xFF)) {
                    strings.add(OctetString.of(octets, at + 1, octets[at] & 0xFF));
                }
                yield new RecordData.Txt(strings);
            }
            case SRV ->
                new RecordData.Srv(
                        u16(octets, from),
                        u16(octets, from + 2),
                        u16(octets, from + 4),
                        DnsName.ofWire(octets, from + 6, to));
            case SOA -> {
                int mailbox = behindName(octets, from, to);
                int numbers = behindName(octets, mailbox, to);
                yield new RecordData.Soa(
                        DnsName.ofWire(octets, from, mailbox),
                        DnsName.ofWire(octets, mailbox, numbers),
                        u32(octets, numbers),
                        u32(octets, numbers + 4),
                        u32(octets, numbers + 8),
                        u32(octets, numbers + 12),
                        u32(octets, numbers + 16));
            }
            case NAPTR, DNAME, DS, SSHFP, TLSA, SVCB, HTTPS, CAA, OTHER ->
                new RecordData.Raw(code, OctetString.of(octets, from, to - from));
        };
    }

    /** Octets before the name that ends the data of a type; more than there are if no name does. */
    public static int beforeLastName(int code) {
        return switch (DnsRecordType.of(code)) {
            case NS, CNAME, PTR, DNAME -> 0;
            case MX -> 2;
            case SRV -> 6;
            case A, SOA, TXT, AAAA, NAPTR, DS, SSHFP, TLSA, SVCB, HTTPS, CAA, OTHER -> Integer.MAX_VALUE;
        };
    }

    /**
     * Looks whether {@code octets[from..to)} are data of a type; of {@link DnsRecordType#OTHER} all are.
     *
     * @throws IllegalArgumentException if not
     */
    static void check(DnsRecordType type, byte[] octets, int from, int to) {
        int at = type == DnsRecordType.OTHER ? to : from;
        for (RdataField field : type.fields()) {
            at = behind(field.form(), octets, at, to);
            if (at < 0 || at > to) {
                throw new IllegalArgumentException(
                        field.name() + ": missing or malformed (expected: wire format with uncompressed names)");
            }
        }
        if (at < to) {
            throw new IllegalArgumentException((to - at) + " unexpected octets after the record data");
        }
    }

    /** Where the next field begins; a negative number, or one above {@code to}, if this one is none. */
    private static int behind(RdataField.Form form, byte[] octets, int at, int to) {
        return switch (form) {
            case U8, ALGORITHM, DIGEST_TYPE -> at + 1;
            case U16, CERTIFICATE_TYPE -> at + 2;
            case U32, SECONDS, IPV4 -> at + 4;
            case EUI48 -> at + 6;
            case EUI64 -> at + 8;
            case IPV6, LOCATION -> at + 16;
            case NAME -> behindName(octets, at, to);
            case STRING, TAG -> at < to ? at + 1 + (octets[at] & 0xFF) : -1;
            case STRINGS -> {
                int next = at < to ? at : -1;
                while (next >= 0 && next < to) {
                    next += 1 + (octets[next] & 0xFF);
                }
                yield next;
            }
            case VALUE -> to;
            case HEX, BASE64, GATEWAY -> at < to ? to : -1;
            case PARAMETERS -> {
                SvcbParameter.check(octets, at, to);
                yield to;
            }
        };
    }

    private static int behindName(byte[] octets, int at, int to) {
        return new LookupName().read(octets, at, to);
    }

    private static int u16(byte[] octets, int at) {
        return (octets[at] & 0xFF) << 8 | (octets[at + 1] & 0xFF);
    }

    private static long u32(byte[] octets, int at) {
        return (long) u16(octets, at) << 16 | u16(octets, at + 2);
    }
}
