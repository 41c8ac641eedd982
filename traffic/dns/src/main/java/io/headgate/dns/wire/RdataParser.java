package io.headgate.dns.wire;

import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;

/**
 * Parses DNS record data from presentation format (RFC 1035, section 5.1; RFC 3597, section 5; RFC 9460, section 2.1)
 * into wire format. Zone files and all other sources of records use this one parser. Confined to one thread.
 */
public final class RdataParser {
    /** What stands before data in hexadecimal digits, whatever their type. */
    private static final String GENERIC = "\\#";

    /** What a written name stands for. */
    public interface Names {
        /**
         * Appends the name in {@code text[from..to)}.
         *
         * @throws IllegalArgumentException if it is none
         */
        void append(byte[] text, int from, int to, WireBuffer out);
    }

    private final Names names;
    private final byte[] address = new byte[16];
    private EntryFields fields = new EntryFields(0);
    private WireBuffer out = new WireBuffer(0);
    private int next;

    /** Where the data begin in {@link #out}. */
    private int begin;

    public RdataParser(Names names) {
        this.names = names;
    }

    /**
     * Reads data that stand alone.
     *
     * @param code of their type
     * @throws IllegalArgumentException naming the type, the field and what is accepted
     */
    static RecordData parse(int code, String text, Function<String, DnsName> names) {
        var out = new WireBuffer(text.length() + 16);
        EntryFields fields;
        try {
            fields = ZoneFileScanner.ofData(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(DnsRecordType.shown(code) + " data: " + e.getMessage(), e);
        }
        var reader = new RdataParser((octets, from, to, name) ->
                names.apply(EntryFields.string(octets, from, to)).appendTo(name));
        reader.read(code, fields, 0, out);
        return RdataCodec.read(code, out.array(), 0, out.length());
    }

    private static IllegalArgumentException ofType(int code, IllegalArgumentException e) {
        return new IllegalArgumentException(DnsRecordType.shown(code) + " " + e.getMessage(), e);
    }

    /**
     * Appends the data that begin with a field.
     *
     * @param code of the type
     * @throws IllegalArgumentException naming the type, the field and what is accepted; {@link #field()} is where
     */
    public void read(int code, EntryFields given, int from, WireBuffer to) {
        fields = given;
        out = to;
        next = from;
        begin = out.length();
        List<RdataField> format = DnsRecordType.fieldsOf(code);
        try {
            if (isGeneric(fields, next)) {
                generic();
                RdataCodec.check(DnsRecordType.of(code), out.array(), begin, out.length());
            } else if (format.isEmpty()) {
                throw new IllegalArgumentException("data: " + fields.string(take("data"))
                        + " (expected: \\# NUMBER-OF-OCTETS HEXADECIMAL-DIGITS)");
            } else {
                for (RdataField field : format) {
                    read(field);
                }
            }
            if (next < fields.count()) {
                throw new IllegalArgumentException("unexpected " + fields.string(take("")) + " after the record data");
            }
            within("data", out.length() - begin, 0xFFFF);
        } catch (IllegalArgumentException e) {
            throw ofType(code, e);
        }
    }

    /** Whether the data that begin with this field are in the generic form of RFC 3597. */
    public static boolean isGeneric(EntryFields fields, int field) {
        return field < fields.count() && fields.is(field, GENERIC);
    }

    /** The field that was read last. */
    public int field() {
        return Math.min(Math.max(next - 1, 0), fields.count() - 1);
    }

    private int take(String what) {
        if (next == fields.count()) {
            throw new IllegalArgumentException("record data is incomplete (expected: " + what + ")");
        }
        return next++;
    }

    private void read(RdataField field) {
        String name = field.name();
        switch (field.form()) {
            case U8 -> out.u8((int) number(name, 0xFF));
            case U16 -> out.u16((int) number(name, 0xFFFF));
            case U32 -> out.u32(number(name, 0xFFFF_FFFFL));
            case SECONDS -> out.u32(TtlParser.read(name, fields, take(name)));
            case IPV4 -> {
                int at = take(name);
                out.u32(IpAddressText.v4(fields.text(), fields.start(at), fields.end(at)));
            }
            case IPV6 -> {
                int at = take(name);
                IpAddressText.v6(fields.text(), fields.start(at), fields.end(at), address);
                out.bytes(address);
            }
            case NAME -> name(name);
            case STRING -> string(name);
            case STRINGS -> {
                do {
                    string(name);
                } while (next < fields.count());
            }
            case TAG -> tag(name);
            case VALUE -> octets(name, take(name));
            case HEX -> hex(name);
            case PARAMETERS -> parameters(name);
            case ALGORITHM -> out.u8(numberOrMnemonic(name, RdataMnemonics.ALGORITHMS, 0xFF));
            case DIGEST_TYPE -> out.u8(numberOrMnemonic(name, RdataMnemonics.DIGEST_TYPES, 0xFF));
            case CERTIFICATE_TYPE -> out.u16(numberOrMnemonic(name, RdataMnemonics.CERTIFICATE_TYPES, 0xFFFF));
            case BASE64 -> base64(name);
            case EUI48 -> eui(name, 6);
            case EUI64 -> eui(name, 8);
            case LOCATION -> LocRecordParser.append(rest(name, " "), out);
            case GATEWAY -> gateway(name);
        }
    }

    private int numberOrMnemonic(String what, Map<String, Integer> mnemonics, int most) {
        int at = take(what);
        Integer known = mnemonics.get(fields.string(at).toUpperCase(Locale.ROOT));
        return known != null ? known : (int) number(what, fields.text(), fields.start(at), fields.end(at), most);
    }

    /** Takes all remaining fields, at least one, and joins them. */
    private String rest(String what, String separator) {
        var text = new StringJoiner(separator);
        do {
            text.add(fields.string(take(what)));
        } while (next < fields.count());
        return text.toString();
    }

    private void base64(String what) {
        String text = rest(what, "");
        try {
            out.bytes(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(what + ": " + e.getMessage() + " (expected: Base64)", e);
        }
    }

    private void eui(String what, int octets) {
        String text = fields.string(take(what));
        if (!text.matches("\\p{XDigit}{2}(-\\p{XDigit}{2}){" + (octets - 1) + "}")) {
            throw new IllegalArgumentException(
                    what + ": " + text + " (expected: " + octets + " pairs of hexadecimal digits, joined by hyphens)");
        }
        out.bytes(HexFormat.ofDelimiter("-").parseHex(text));
    }

    private void gateway(String what) {
        int type = (int) number("gateway type", 3);
        out.u8(type);
        out.u8((int) number("algorithm", 0xFF));
        switch (type) {
            case 1 -> read(new RdataField(what, RdataField.Form.IPV4));
            case 2 -> read(new RdataField(what, RdataField.Form.IPV6));
            case 3 -> name(what);
            default -> {
                if (!fields.is(take(what), ".")) {
                    throw new IllegalArgumentException(
                            what + ": " + fields.string(field()) + " (expected: . with gateway type 0)");
                }
            }
        }
        if (next < fields.count()) {
            base64("public key");
        }
    }

    private void name(String what) {
        int at = take(what);
        try {
            names.append(fields.text(), fields.start(at), fields.end(at), out);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(what + ": " + e.getMessage(), e);
        }
    }

    private void string(String what) {
        int at = take(what);
        int lengthAt = out.length();
        out.u8(0);
        octets(what, at);
        int octets = out.length() - lengthAt - 1;
        within(what, octets, RecordData.MAX_STRING_OCTETS);
        out.setU8(lengthAt, octets);
    }

    private static void within(String what, int octets, int most) {
        if (octets > most) {
            throw new IllegalArgumentException(what + ": " + octets + " (expected: 0.." + most + " octets)");
        }
    }

    private void octets(String what, int field) {
        unescape(what, fields.text(), fields.start(field), fields.end(field), out);
    }

    private void tag(String what) {
        String tag = fields.string(take(what)).toLowerCase(Locale.ROOT);
        if (!tag.matches("[a-z0-9]{1,15}")) {
            throw new IllegalArgumentException(what + ": " + tag + " (expected: 1..15 lower-case letters and digits)");
        }
        out.u8(tag.length());
        OctetString.ofText(tag).appendTo(out);
    }

    /** Takes all fields that are left. */
    private void parameters(String what) {
        List<SvcbParameter> parameters = new ArrayList<>();
        while (next < fields.count()) {
            int at = take(what);
            // The quoted value of alpn="h2,h3" is a field of its own, and follows its key in the text.
            boolean endsWithEquals = fields.octets(at) > 0 && fields.text()[fields.end(at) - 1] == '=';
            boolean hasQuotedValue =
                    endsWithEquals && !fields.isQuoted(at) && next < fields.count() && fields.isQuoted(next);
            int last = hasQuotedValue ? take(what) : at;
            parameters.add(SvcbParameter.parse(fields.text(), fields.start(at), fields.end(last)));
        }
        if (!parameters.isEmpty() && out.u16At(begin) == 0) {
            throw new IllegalArgumentException(
                    "parameters: " + parameters.size() + " (expected: none with priority 0)");
        }
        SvcbParameter.append(parameters, out);
    }

    private void generic() {
        next++;
        int octets = (int) number("number of octets", 0xFFFF);
        if (next < fields.count()) {
            hex("data");
        }
        if (out.length() - begin != octets) {
            throw new IllegalArgumentException(
                    "data: " + (out.length() - begin) + " octets (expected: " + octets + ", the declared length)");
        }
    }

    /** Takes all fields that are left, as if there were no blanks between them. */
    private void hex(String what) {
        int half = -1;
        do {
            int at = take(what);
            for (int i = fields.start(at); i < fields.end(at); i++) {
                int digit = IpAddressText.digit(fields.text()[i]);
                if (digit < 0) {
                    throw new IllegalArgumentException(
                            what + ": " + fields.string(at) + " (expected: hexadecimal digits)");
                }
                if (half < 0) {
                    half = digit;
                } else {
                    out.u8(half << 4 | digit);
                    half = -1;
                }
            }
        } while (next < fields.count());
        if (half >= 0) {
            throw new IllegalArgumentException(
                    what + ": an odd number of digits (expected: two hexadecimal digits for each octet)");
        }
    }

    private long number(String what, long most) {
        int at = take(what);
        return number(what, fields.text(), fields.start(at), fields.end(at), most);
    }

    /**
     * Reads a number in decimal digits.
     *
     * @throws IllegalArgumentException if it is none, or above {@code most}
     */
    static long number(String what, byte[] text, int from, int to, long most) {
        long number = 0;
        for (int i = from; i < to && number <= most; i++) {
            number = text[i] < '0' || text[i] > '9' ? Long.MAX_VALUE : number * 10 + text[i] - '0';
        }
        if (from == to || number > most) {
            throw new IllegalArgumentException(
                    what + ": " + EntryFields.string(text, from, to) + " (expected: 0.." + most + ")");
        }
        return number;
    }

    /**
     * Appends {@code text[from..to)} with its escapes undone.
     *
     * @throws IllegalArgumentException if one is none
     */
    public static void unescape(String what, byte[] text, int from, int to, WireBuffer out) {
        for (int i = from; i < to; i++) {
            if (text[i] != '\\') {
                out.u8(text[i]);
            } else if (DnsName.isDecimal(text, i + 1, to) && decimal(text, i + 1) < 256) {
                out.u8(decimal(text, i + 1));
                i += 3;
            } else if (i + 1 < to && (text[i + 1] < '0' || text[i + 1] > '9')) {
                out.u8(text[++i]);
            } else {
                throw new IllegalArgumentException(what + ": " + EntryFields.string(text, from, to)
                        + " (expected: \\DDD up to \\255, or \\ before a non-digit)");
            }
        }
    }

    private static int decimal(byte[] text, int at) {
        return (text[at] - '0') * 100 + (text[at + 1] - '0') * 10 + text[at + 2] - '0';
    }
}
