package io.headgate.dns.wire;

import static io.headgate.dns.wire.RdataField.base64;
import static io.headgate.dns.wire.RdataField.domain;
import static io.headgate.dns.wire.RdataField.hex;
import static io.headgate.dns.wire.RdataField.string;
import static io.headgate.dns.wire.RdataField.strings;
import static io.headgate.dns.wire.RdataField.u16;
import static io.headgate.dns.wire.RdataField.u8;

import io.headgate.dns.wire.RdataField.Form;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The registered DNS record types that zone files may name, but that have no key in the configuration and no effect on
 * how a query is answered. {@link DnsRecordType} counts them as {@link DnsRecordType#OTHER}, so their data in the
 * generic form of RFC 3597 is served unchecked.
 */
public enum UncommonRecordType {
    MB(7, domain("host")),
    MG(8, domain("mailbox")),
    MR(9, domain("mailbox")),
    HINFO(13, string("CPU"), string("operating system")),
    MINFO(14, domain("responsible mailbox"), domain("error mailbox")),
    RP(17, domain("mailbox"), domain("TXT name")),
    AFSDB(18, u16("subtype"), domain("host")),
    X25(19, string("address")),
    ISDN(20, strings("address")),
    RT(21, u16("preference"), domain("host")),
    PX(26, u16("preference"), domain("RFC 822 domain"), domain("X.400 domain")),
    GPOS(27, string("longitude"), string("latitude"), string("altitude")),
    LOC(29, new RdataField("location", Form.LOCATION)),
    KX(36, u16("preference"), domain("exchanger")),
    CERT(
            37,
            new RdataField("certificate type", Form.CERTIFICATE_TYPE),
            u16("key tag"),
            new RdataField("algorithm", Form.ALGORITHM),
            base64("certificate")),
    IPSECKEY(45, u8("precedence"), new RdataField("gateway", Form.GATEWAY)),
    DHCID(49, base64("digest")),
    SMIMEA(53, u8("usage"), u8("selector"), u8("matching type"), hex("certificate data")),
    NINFO(56, strings("string")),
    OPENPGPKEY(61, base64("key")),
    SPF(99, strings("string")),
    L32(105, u16("preference"), new RdataField("locator", Form.IPV4)),
    LP(107, u16("preference"), domain("name")),
    EUI48(108, new RdataField("address", Form.EUI48)),
    EUI64(109, new RdataField("address", Form.EUI64)),
    URI(256, u16("priority"), u16("weight"), new RdataField("target", Form.VALUE)),
    AVC(258, strings("string")),
    RESINFO(261, strings("string")),
    WALLET(262, strings("string")),

    // Obsolete, experimental, or useful only in a signed zone. Only their generic form is parsed.
    NULL(10),
    WKS(11),
    NSAP(22),
    NSAP_PTR(23),
    EID(31),
    NIMLOC(32),
    ATMA(34),
    A6(38),
    SINK(40),
    APL(42),
    HIP(55),
    RKEY(57),
    TALINK(58),
    CSYNC(62),
    DSYNC(66),
    NID(104),
    L64(106),
    DOA(259),
    AMTRELAY(260),
    TA(32_768),
    DLV(32_769);

    private static final List<UncommonRecordType> ALL = List.of(values());

    private final int code;
    private final String mnemonic = name().replace('_', '-');

    @SuppressWarnings("ImmutableEnumChecker") // a List.of
    private final List<RdataField> fields;

    UncommonRecordType(int code, RdataField... fields) {
        this.code = code;
        this.fields = List.of(fields);
    }

    int code() {
        return code;
    }

    String mnemonic() {
        return mnemonic;
    }

    /** The fields of the presentation format; empty if only the generic form is parsed. */
    List<RdataField> fields() {
        return fields;
    }

    public static @Nullable UncommonRecordType of(int code) {
        for (var type : ALL) {
            if (type.code == code) {
                return type;
            }
        }
        return null;
    }

    /** The type with this mnemonic, in any case. */
    static @Nullable UncommonRecordType of(String mnemonic) {
        for (var type : ALL) {
            if (type.mnemonic.equalsIgnoreCase(mnemonic)) {
                return type;
            }
        }
        return null;
    }
}
