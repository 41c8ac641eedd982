package io.headgate.dns.wire;

import java.util.List;
import java.util.function.Function;

/**
 * The data (RDATA) of a DNS record, with one implementation per type. Constructors reject invalid data. Names are
 * absolute.
 */
public sealed interface RecordData {
    /** The most octets a character string holds (RFC 1035, section 3.3). */
    int MAX_STRING_OCTETS = 255;

    /** Its type. */
    DnsRecordType type();

    /** The number of its type, which {@link DnsRecordType#OTHER} does not have. */
    default int code() {
        return type().code();
    }

    /** An IPv4 address. */
    record A(IpAddress.V4 address) implements RecordData {
        @Override
        public DnsRecordType type() {
            return DnsRecordType.A;
        }
    }

    /** An IPv6 address (RFC 3596). */
    record Aaaa(IpAddress.V6 address) implements RecordData {
        @Override
        public DnsRecordType type() {
            return DnsRecordType.AAAA;
        }
    }

    /** A name server of the name. */
    record Ns(DnsName host) implements RecordData {
        @Override
        public DnsRecordType type() {
            return DnsRecordType.NS;
        }
    }

    /** The name this one stands for. */
    record Cname(DnsName target) implements RecordData {
        @Override
        public DnsRecordType type() {
            return DnsRecordType.CNAME;
        }
    }

    /** The name of an address. */
    record Ptr(DnsName target) implements RecordData {
        @Override
        public DnsRecordType type() {
            return DnsRecordType.PTR;
        }
    }

    /**
     * A mail server; the root as {@code exchange} says there is none (RFC 7505).
     *
     * @param preference {@code 0..65535}, the lowest first
     */
    record Mx(int preference, DnsName exchange) implements RecordData {
        /** Checks the range. */
        public Mx {
            u16("preference", preference);
        }

        @Override
        public DnsRecordType type() {
            return DnsRecordType.MX;
        }
    }

    /**
     * Texts.
     *
     * @param strings one or more, of at most 255 octets each, 65,535 with a length octet for each
     */
    record Txt(List<OctetString> strings) implements RecordData {
        /** Checks lengths. */
        public Txt {
            strings = List.copyOf(strings);
            int octets = 0;
            for (OctetString string : strings) {
                within("string", string.length(), 0, MAX_STRING_OCTETS, " octets");
                octets += 1 + string.length();
            }
            within("strings", octets, 1, 0xFFFF, " octets");
        }

        @Override
        public DnsRecordType type() {
            return DnsRecordType.TXT;
        }
    }

    /**
     * Where a service is (RFC 2782).
     *
     * @param priority {@code 0..65535}, the lowest first
     * @param weight {@code 0..65535}, a share among equal priorities
     * @param port {@code 0..65535}
     */
    record Srv(int priority, int weight, int port, DnsName target) implements RecordData {
        /** Checks ranges. */
        public Srv {
            u16("priority", priority);
            u16("weight", weight);
            u16("port", port);
        }

        @Override
        public DnsRecordType type() {
            return DnsRecordType.SRV;
        }
    }

    /**
     * Data that nothing here looks into, such as those of CAA, HTTPS and TLSA records.
     *
     * @param code of their type, {@code 1..65534}
     * @param octets as they stand in messages, names without compression
     */
    record Raw(int code, OctetString octets) implements RecordData {
        @Override
        public DnsRecordType type() {
            return DnsRecordType.of(code);
        }
    }

    /**
     * What a zone says of itself.
     *
     * @param primary its first name server
     * @param mailbox whom to write to, the {@code @} as a dot
     * @param serial {@code 0..2^32-1}
     * @param refreshSeconds of secondaries, {@code 0..2^32-1}
     * @param retrySeconds of secondaries, {@code 0..2^32-1}
     * @param expireSeconds of secondaries, {@code 0..2^32-1}
     * @param minimumSeconds how long resolvers may remember that something is not there (RFC 2308), {@code 0..2^32-1}
     */
    record Soa(
            DnsName primary,
            DnsName mailbox,
            long serial,
            long refreshSeconds,
            long retrySeconds,
            long expireSeconds,
            long minimumSeconds)
            implements RecordData {
        /** Checks ranges. */
        public Soa {
            within("serial", serial, 0, 0xFFFF_FFFFL, "");
            within("refresh", refreshSeconds, 0, TtlParser.MAX, "");
            within("retry", retrySeconds, 0, TtlParser.MAX, "");
            within("expire", expireSeconds, 0, TtlParser.MAX, "");
            within("minimum", minimumSeconds, 0, TtlParser.MAX, "");
        }

        @Override
        public DnsRecordType type() {
            return DnsRecordType.SOA;
        }
    }

    /**
     * Reads data in the form of zone files: fields between blanks, strings in quotes where they have blanks, {@code
     * \DDD} and {@code \X} in strings; or {@code \#}, the number of octets and hexadecimal digits (RFC 3597). Names are
     * absolute, with or without their last dot.
     *
     * @throws IllegalArgumentException naming the field and what is accepted
     */
    static RecordData parse(DnsRecordType type, String text) {
        return parse(type.code(), text, DnsName::parse);
    }

    /**
     * As {@link #parse(DnsRecordType, String)}, but for the names in the data.
     *
     * @param code of the type
     * @param names what a name as it is written stands for; throws IllegalArgumentException if it is none
     */
    static RecordData parse(int code, String text, Function<String, DnsName> names) {
        return RdataParser.parse(code, text, names);
    }

    private static void u16(String field, int value) {
        within(field, value, 0, 0xFFFF, "");
    }

    private static void within(String field, long value, long least, long most, String unit) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(
                    field + ": " + value + " (expected: " + least + ".." + most + unit + ")");
        }
    }
}
