package io.headgate.dns.wire;

import static io.headgate.dns.wire.DataField.base64;
import static io.headgate.dns.wire.DataField.domain;
import static io.headgate.dns.wire.DataField.hex;
import static io.headgate.dns.wire.DataField.string;
import static io.headgate.dns.wire.DataField.strings;
import static io.headgate.dns.wire.DataField.u16;
import static io.headgate.dns.wire.DataField.u8;

import io.headgate.dns.wire.DataField.Form;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The registered types that zone files name, but that have no key in the configuration and no effect on how a query is
 * answered. {@link RecordType} counts them as {@link RecordType#OTHER}, so their data in the generic form of RFC 3597
 * are served unchecked.
 */
public enum UncommonType {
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
    LOC(29, new DataField("location", Form.LOCATION)),
    KX(36, u16("preference"), domain("exchanger")),
    CERT(
            37,
            new DataField("certificate type", Form.CERTIFICATE_TYPE),
            u16("key tag"),
            new DataField("algorithm", Form.ALGORITHM),
            base64("certificate")),
    IPSECKEY(45, u8("precedence"), new DataField("gateway", Form.GATEWAY)),
    DHCID(49, base64("digest")),
    SMIMEA(53, u8("usage"), u8("selector"), u8("matching type"), hex("certificate data")),
    NINFO(56, strings("string")),
    OPENPGPKEY(61, base64("key")),
    SPF(99, strings("string")),
    L32(105, u16("preference"), new DataField("locator", Form.IPV4)),
    LP(107, u16("preference"), domain("name")),
    EUI48(108, new DataField("address", Form.EUI48)),
    EUI64(109, new DataField("address", Form.EUI64)),
    URI(256, u16("priority"), u16("weight"), new DataField("target", Form.VALUE)),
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

    private static final List<UncommonType> ALL = List.of(values());

    private final int code;
    private final String mnemonic = name().replace('_', '-');

    @SuppressWarnings("ImmutableEnumChecker") // a List.of
    private final List<DataField> fields;

    UncommonType(int code, DataField... fields) {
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
    List<DataField> fields() {
        return fields;
    }

    public static @Nullable UncommonType of(int code) {
        for (var type : ALL) {
            if (type.code == code) {
                return type;
            }
        }
        return null;
    }

    /** The type with this mnemonic, in any case. */
    static @Nullable UncommonType of(String mnemonic) {
        for (var type : ALL) {
            if (type.mnemonic.equalsIgnoreCase(mnemonic)) {
                return type;
            }
        }
        return null;
    }
}
