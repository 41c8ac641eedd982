package io.headgate.dns.wire;

/**
 * The name and format of one field of a DNS record's data (RDATA).
 *
 * @param name what errors call it
 * @param form how it is written, and how it stands in messages
 */
public record RdataField(String name, Form form) {
    public enum Form {
        /** A number of 8 bits. */
        U8,
        U16,
        U32,
        /** Up to 2^32-1, with units or without. */
        SECONDS,
        IPV4,
        IPV6,
        /** A domain name, never compressed here. */
        NAME,
        /** Octets behind their number, which has 8 bits. */
        STRING,
        /** As many of them as there are, at least one. */
        STRINGS,
        /** A string of 1..15 lower-case letters and digits. */
        TAG,
        /** All octets to the end, as a text of at most 255. */
        VALUE,
        /** All octets to the end, at least one, in hexadecimal digits with blanks wherever one likes. */
        HEX,
        /** {@link SvcbParameter}s. */
        PARAMETERS,
        /** A DNSSEC algorithm: a number of 8 bits, or its mnemonic. */
        ALGORITHM,
        /** The digest type of a DS record: a number of 8 bits, or its mnemonic. */
        DIGEST_TYPE,
        /** The type of a CERT record's certificate: a number of 16 bits, or its mnemonic. */
        CERTIFICATE_TYPE,
        /** All remaining octets, at least one, in Base64 that may contain spaces. */
        BASE64,
        /** Six octets in hexadecimal, separated by hyphens (RFC 7043). */
        EUI48,
        EUI64,
        /** The data of a LOC record: see {@link LocRecordParser}. */
        LOCATION,
        /** Gateway type, algorithm, gateway and optional public key of an IPSECKEY record (RFC 4025). */
        GATEWAY
    }

    static RdataField u8(String name) {
        return new RdataField(name, Form.U8);
    }

    static RdataField u16(String name) {
        return new RdataField(name, Form.U16);
    }

    static RdataField seconds(String name) {
        return new RdataField(name, Form.SECONDS);
    }

    static RdataField domain(String name) {
        return new RdataField(name, Form.NAME);
    }

    static RdataField string(String name) {
        return new RdataField(name, Form.STRING);
    }

    static RdataField strings(String name) {
        return new RdataField(name, Form.STRINGS);
    }

    static RdataField base64(String name) {
        return new RdataField(name, Form.BASE64);
    }

    static RdataField hex(String name) {
        return new RdataField(name, Form.HEX);
    }
}
