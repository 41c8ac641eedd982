package io.headgate.dns.wire;

import static io.headgate.dns.wire.RdataField.domain;
import static io.headgate.dns.wire.RdataField.hex;
import static io.headgate.dns.wire.RdataField.seconds;
import static io.headgate.dns.wire.RdataField.string;
import static io.headgate.dns.wire.RdataField.strings;
import static io.headgate.dns.wire.RdataField.u16;
import static io.headgate.dns.wire.RdataField.u8;

import io.headgate.dns.wire.RdataField.Form;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The common DNS record types. Zone files may also name those of {@link UncommonRecordType}; all others are identified
 * by number.
 */
public enum DnsRecordType {
    /** An IPv4 address. */
    A(1, new RdataField("address", Form.IPV4)),
    /** A name server. */
    NS(2, domain("host")),
    /** Another name. */
    CNAME(5, domain("target")),
    /** What a zone says of itself. */
    SOA(
            6,
            domain("primary"),
            domain("mailbox"),
            new RdataField("serial", Form.U32),
            seconds("refresh"),
            seconds("retry"),
            seconds("expire"),
            seconds("minimum")),
    /** The name of an address. */
    PTR(12, domain("target")),
    /** A mail server. */
    MX(15, u16("preference"), domain("exchange")),
    /** Texts. */
    TXT(16, strings("string")),
    /** An IPv6 address. */
    AAAA(28, new RdataField("address", Form.IPV6)),
    /** A service's host and port (RFC 2782). */
    SRV(33, u16("priority"), u16("weight"), u16("port"), domain("target")),
    /** How to rewrite a text into another name, as telephony does (RFC 3403). */
    NAPTR(
            35,
            u16("order"),
            u16("preference"),
            string("flags"),
            string("services"),
            string("regular expression"),
            domain("replacement")),
    /** Redirects all names below the owner to the same names below the target (RFC 6672). */
    DNAME(39, domain("target")),
    /** The key of a signed zone that the name is delegated to (RFC 4034). */
    DS(
            43,
            u16("key tag"),
            new RdataField("algorithm", Form.ALGORITHM),
            new RdataField("digest type", Form.DIGEST_TYPE),
            hex("digest")),
    /** The fingerprint of an SSH server's key (RFC 4255). */
    SSHFP(44, u8("algorithm"), u8("fingerprint type"), hex("fingerprint")),
    /** The certificate of a TLS server (RFC 6698). */
    TLSA(52, u8("usage"), u8("selector"), u8("matching type"), hex("certificate data")),
    /** How to reach a service (RFC 9460). */
    SVCB(64, u16("priority"), domain("target"), new RdataField("parameter", Form.PARAMETERS)),
    /** How to reach an HTTP service (RFC 9460). */
    HTTPS(65, u16("priority"), domain("target"), new RdataField("parameter", Form.PARAMETERS)),
    /** Who may issue certificates (RFC 8659). */
    CAA(257, u8("flags"), new RdataField("tag", Form.TAG), new RdataField("value", Form.VALUE)),
    /** Any other, written {@code TYPE} and its number (RFC 3597): {@link RecordData#code()} has that. */
    OTHER(0);

    static final int MAX_CODE = 0xFFFF;

    /** All but {@link #OTHER}. */
    private static final List<DnsRecordType> NAMED =
            Arrays.stream(values()).filter(type -> type.code != 0).toList();

    private final int code;

    @SuppressWarnings("ImmutableEnumChecker") // a List.of
    private final List<RdataField> fields;

    DnsRecordType(int code, RdataField... fields) {
        this.code = code;
        this.fields = List.of(fields);
    }

    /** The number in messages; 0 for {@link #OTHER}. */
    public int code() {
        return code;
    }

    List<RdataField> fields() {
        return fields;
    }

    /** Those that have a name, by their number. */
    public static List<DnsRecordType> named() {
        return NAMED;
    }

    /**
     * The type with a name, in any case.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static DnsRecordType parse(String name) {
        for (var type : NAMED) {
            if (type.name().equalsIgnoreCase(name)) {
                return type;
            }
        }
        throw new IllegalArgumentException("type: " + name + " (expected: " + accepted() + ")");
    }

    /**
     * The number of a type: by its name, or as {@code TYPE} and its number, in any case.
     *
     * @throws IllegalArgumentException if records of that type cannot be served
     */
    public static int codeOf(String word) {
        return RecordTypeNames.code(word);
    }

    private static String accepted() {
        return NAMED.stream().map(DnsRecordType::name).collect(Collectors.joining(", "));
    }

    /** The type with a number, {@link #OTHER} for those without a name. */
    public static DnsRecordType of(int code) {
        for (var type : NAMED) {
            if (type.code == code) {
                return type;
            }
        }
        return OTHER;
    }

    /** The fields of a type's presentation format; empty if only the generic form of RFC 3597 is parsed. */
    public static List<RdataField> fieldsOf(int code) {
        DnsRecordType type = of(code);
        UncommonRecordType uncommon = type == OTHER ? UncommonRecordType.of(code) : null;
        return uncommon == null ? type.fields : uncommon.fields();
    }

    /** {@code MX}, or {@code TYPE65280}. */
    public static String shown(int code) {
        DnsRecordType type = of(code);
        if (type != OTHER) {
            return type.name();
        }
        UncommonRecordType uncommon = UncommonRecordType.of(code);
        return uncommon == null ? "TYPE" + code : uncommon.mnemonic();
    }
}
