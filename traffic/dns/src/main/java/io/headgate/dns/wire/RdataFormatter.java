package io.headgate.dns.wire;

import java.math.BigDecimal;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the type and data of a record as in a zone file; the inverse of {@link RdataParser}. Confined to one call.
 *
 * <p>A type's own syntax is used only if the parser reads it back to the same octets. Everything else, including
 * malformed data, gets the generic form of RFC 3597, so no record changes on its way through a file.
 */
public final class RdataFormatter {
    /** The keys of SVCB parameters from 0 on. Later ones are numbered, because older servers lack their names. */
    private static final List<String> PARAMETER_NAMES =
            List.of("mandatory", "alpn", "no-default-alpn", "port", "ipv4hint", "ech", "ipv6hint", "dohpath");

    private final ByteBuffer in;

    private RdataFormatter(byte[] data) {
        in = ByteBuffer.wrap(data);
    }

    /** Returns printable ASCII such as {@code MX 10 mail.example.com.} or {@code TYPE65280 \# 2 0A00}. */
    public static String format(int type, OctetString data) {
        byte[] octets = data.toByteArray();
        String usual = usual(type, octets);
        return usual != null
                ? DnsRecordType.shown(type) + " " + usual
                : ("TYPE" + type + " \\# " + octets.length + " " + hex(octets)).strip();
    }

    private static @Nullable String usual(int type, byte[] octets) {
        List<RdataField> fields = DnsRecordType.fieldsOf(type);
        if (fields.isEmpty()) {
            return null;
        }
        try {
            var formatter = new RdataFormatter(octets);
            var joined = new StringJoiner(" ");
            fields.forEach(field -> joined.add(formatter.field(field.form())));
            String text = joined.toString().strip();
            var parsed = new WireBuffer(octets.length);
            RdataCodec.append(RdataParser.parse(type, text, DnsName::parse), parsed);
            return Arrays.equals(parsed.toByteArray(), octets) ? text : null;
        } catch (BufferUnderflowException | IllegalArgumentException _) {
            return null;
        }
    }

    private String field(RdataField.Form form) {
        return switch (form) {
            case U8, ALGORITHM, DIGEST_TYPE -> String.valueOf(u8());
            case U16, CERTIFICATE_TYPE -> String.valueOf(u16());
            case U32, SECONDS -> Integer.toUnsignedString(in.getInt());
            case IPV4 -> new IpAddress.V4(in.getInt()).toString();
            case IPV6 -> new IpAddress.V6(in.getLong(), in.getLong()).toString();
            case NAME -> name();
            case STRING -> quoted(take(u8()));
            case STRINGS -> repeated(" ", () -> quoted(take(u8())));
            case TAG -> escaped(take(u8()));
            case VALUE -> quoted(take(in.remaining()));
            case HEX -> hex(take(in.remaining()));
            case BASE64 -> Base64.getEncoder().encodeToString(take(in.remaining()));
            case EUI48 -> HexFormat.ofDelimiter("-").formatHex(take(6));
            case EUI64 -> HexFormat.ofDelimiter("-").formatHex(take(8));
            case PARAMETERS -> repeated(" ", this::parameter);
            case LOCATION -> location();
            case GATEWAY -> gateway();
        };
    }

    private String name() {
        int from = in.position();
        for (int label = u8(); label != 0; label = u8()) {
            take(label);
        }
        if (DnsName.decode(in.array(), from, in.position()) == null) {
            throw new IllegalArgumentException("an invalid name");
        }
        return DnsName.ofWire(in.array(), from, in.position()).toString();
    }

    /** RFC 9460, section 7. */
    private String parameter() {
        int key = u16();
        var value = new RdataFormatter(take(u16()));
        if (!value.in.hasRemaining()) {
            return parameterName(key);
        }
        return parameterName(key) + "="
                + switch (key) {
                    case SvcbParameter.MANDATORY -> value.repeated(",", () -> parameterName(value.u16()));
                    case SvcbParameter.ALPN -> '"' + value.repeated(",", value::protocol) + '"';
                    case SvcbParameter.PORT -> value.field(RdataField.Form.U16);
                    case SvcbParameter.IPV4_HINT -> value.repeated(",", () -> value.field(RdataField.Form.IPV4));
                    case SvcbParameter.ECH -> value.field(RdataField.Form.BASE64);
                    case SvcbParameter.IPV6_HINT -> value.repeated(",", () -> value.field(RdataField.Form.IPV6));
                    default -> value.field(RdataField.Form.VALUE);
                };
    }

    private static String parameterName(int key) {
        return key < PARAMETER_NAMES.size() ? PARAMETER_NAMES.get(key) : "key" + key;
    }

    /** A comma or backslash is escaped once for the list and again for the string (RFC 9460, appendix A.1). */
    private String protocol() {
        var item = new WireBuffer(16);
        for (byte octet : take(u8())) {
            if (octet == ',' || octet == '\\') {
                item.u8('\\');
            }
            item.u8(octet);
        }
        return escaped(item.toByteArray());
    }

    /** RFC 1876, sections 2 and 3. */
    private String location() {
        u8(); // the version
        String precisions = precision() + " " + precision() + " " + precision();
        String position = angle("N", "S") + " " + angle("E", "W");
        long centimetres = Integer.toUnsignedLong(in.getInt()) - LocRecordParser.ZERO_ALTITUDE_CENTIMETRES;
        return position + " " + BigDecimal.valueOf(centimetres, 2) + "m " + precisions;
    }

    private String precision() {
        int octet = u8();
        return BigDecimal.valueOf(octet >>> 4, 2 - (octet & 0xF)).toPlainString() + "m";
    }

    private String angle(String positive, String negative) {
        long signed = Integer.toUnsignedLong(in.getInt()) - LocRecordParser.ZERO_ANGLE;
        long thousandths = Math.abs(signed);
        return thousandths / 3_600_000 + " " + thousandths / 60_000 % 60 + " "
                + BigDecimal.valueOf(thousandths % 60_000, 3) + " " + (signed < 0 ? negative : positive);
    }

    /** RFC 4025, section 3.1. */
    private String gateway() {
        int type = u8();
        int algorithm = u8();
        String gateway = switch (type) {
            case 1 -> field(RdataField.Form.IPV4);
            case 2 -> field(RdataField.Form.IPV6);
            case 3 -> name();
            default -> ".";
        };
        return type + " " + algorithm + " " + gateway + " " + field(RdataField.Form.BASE64);
    }

    private String repeated(String separator, Supplier<String> item) {
        var items = new StringJoiner(separator);
        while (in.hasRemaining()) {
            items.add(item.get());
        }
        return items.toString();
    }

    private static String quoted(byte[] octets) {
        return '"' + escaped(octets) + '"';
    }

    private static String escaped(byte[] octets) {
        var text = new StringBuilder(octets.length);
        for (byte signed : octets) {
            int octet = signed & 0xFF;
            if (octet < 0x20 || octet >= 0x7F) {
                text.append('\\').append(octet / 100).append(octet / 10 % 10).append(octet % 10);
            } else {
                text.append(octet == '"' || octet == '\\' ? "\\" : "").append((char) octet);
            }
        }
        return text.toString();
    }

    private static String hex(byte[] octets) {
        return HexFormat.of().withUpperCase().formatHex(octets);
    }

    private int u8() {
        return in.get() & 0xFF;
    }

    private int u16() {
        return in.getChar();
    }

    private byte[] take(int count) {
        var octets = new byte[count];
        in.get(octets);
        return octets;
    }
}
