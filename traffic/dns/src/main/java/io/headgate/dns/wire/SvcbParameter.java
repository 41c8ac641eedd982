package io.headgate.dns.wire;

import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A parameter of an SVCB or HTTPS record (RFC 9460, section 7).
 *
 * @param key {@code 0..65534}
 * @param value as it stands in messages
 */
record SvcbParameter(int key, OctetString value) {
    /** The keys that a client has to know. */
    static final int MANDATORY = 0;

    /** The protocols that are spoken. */
    static final int ALPN = 1;

    /** HTTP/1.1 is not spoken. */
    static final int NO_DEFAULT_ALPN = 2;

    /** Another port. */
    static final int PORT = 3;

    /** IPv4 addresses to begin with. */
    static final int IPV4_HINT = 4;

    /** The configuration of Encrypted ClientHello. */
    static final int ECH = 5;

    /** IPv6 addresses to begin with. */
    static final int IPV6_HINT = 6;

    /** The URI template of a DNS-over-HTTPS server (RFC 9461). */
    static final int DOH_PATH = 7;

    /** The service is an Oblivious HTTP target (RFC 9540). */
    static final int OHTTP = 8;

    private static final Pattern DECIMAL_ESCAPE = Pattern.compile("\\\\\\d{3}");

    private static final int MAX_KEY = 0xFFFE;

    private static final Map<String, Integer> KEYS = Map.ofEntries(
            Map.entry("mandatory", MANDATORY),
            Map.entry("alpn", ALPN),
            Map.entry("no-default-alpn", NO_DEFAULT_ALPN),
            Map.entry("port", PORT),
            Map.entry("ipv4hint", IPV4_HINT),
            Map.entry("ech", ECH),
            Map.entry("ipv6hint", IPV6_HINT),
            Map.entry("dohpath", DOH_PATH),
            Map.entry("ohttp", OHTTP));

    /**
     * Reads {@code text[from..to)}, such as {@code alpn=h2,h3}.
     *
     * @throws IllegalArgumentException if it is none
     */
    static SvcbParameter parse(byte[] text, int from, int to) {
        int equals = from;
        while (equals < to && text[equals] != '=') {
            equals++;
        }
        String name = EntryFields.string(text, from, equals);
        int key = key(name);
        var octets = new WireBuffer(to - from);
        RdataParser.unescape(name, text, Math.min(equals + 1, to), to, octets);
        byte[] given = octets.toByteArray();
        // The value of a numbered key is in wire format (RFC 9460, section 2.1). For a key that also has a name, that
        // takes escapes in practice; without them, as in key3=443, the value is read like that of the named key.
        if (!KEYS.containsKey(name)
                && DECIMAL_ESCAPE.matcher(EntryFields.string(text, equals, to)).find()) {
            return new SvcbParameter(key, OctetString.of(given));
        }
        var value = new WireBuffer(given.length);
        write(name, key, given, value);
        return new SvcbParameter(key, OctetString.of(value.toByteArray()));
    }

    private static int key(String name) {
        Integer known = KEYS.get(name);
        if (known != null) {
            return known;
        }
        if (name.matches("key[0-9]{1,5}") && Integer.parseInt(name.substring(3)) <= MAX_KEY) {
            return Integer.parseInt(name.substring(3));
        }
        throw new IllegalArgumentException("parameter: " + name
                + " (expected: mandatory, alpn, no-default-alpn, port, ipv4hint, ech, ipv6hint, dohpath, ohttp"
                + " or key0..key65534)");
    }

    private static void write(String name, int key, byte[] given, WireBuffer value) {
        switch (key) {
            case NO_DEFAULT_ALPN, OHTTP -> {
                if (given.length > 0) {
                    throw wrong(name, given, "no value");
                }
            }
            case ECH -> {
                try {
                    value.bytes(Base64.getDecoder().decode(given));
                } catch (IllegalArgumentException _) {
                    throw wrong(name, given, "Base64");
                }
            }
            case PORT -> value.u16((int) RdataParser.number(name, given, 0, given.length, 0xFFFF));
            case MANDATORY ->
                items(given).stream()
                        .map(item -> key(EntryFields.string(item, 0, item.length)))
                        .sorted()
                        .forEach(value::u16);
            case ALPN -> {
                for (byte[] protocol : items(given)) {
                    if (protocol.length < 1 || protocol.length > 255) {
                        throw wrong(name, protocol, "1..255 octets");
                    }
                    value.u8(protocol.length);
                    value.bytes(protocol);
                }
            }
            case IPV4_HINT -> items(given).forEach(item -> value.u32(IpAddressText.v4(item, 0, item.length)));
            case IPV6_HINT -> {
                var address = new byte[16];
                for (byte[] item : items(given)) {
                    IpAddressText.v6(item, 0, item.length, address);
                    value.bytes(address);
                }
            }
            default -> value.bytes(given);
        }
    }

    private static IllegalArgumentException wrong(String name, byte[] value, String expected) {
        return new IllegalArgumentException(
                name + ": " + EntryFields.string(value, 0, value.length) + " (expected: " + expected + ")");
    }

    /**
     * What stands between commas; a backslash takes the meaning from a comma or another backslash (RFC 9460, appendix
     * A.1).
     */
    private static List<byte[]> items(byte[] list) {
        var items = new ArrayList<byte[]>();
        var item = new WireBuffer(list.length);
        for (int i = 0; i < list.length; i++) {
            if (list[i] == ',') {
                items.add(item.toByteArray());
                item.shorten(0);
            } else {
                boolean isEscape =
                        list[i] == '\\' && i + 1 < list.length && (list[i + 1] == ',' || list[i + 1] == '\\');
                item.u8(isEscape ? list[++i] : list[i]);
            }
        }
        items.add(item.toByteArray());
        return items;
    }

    /**
     * Appends parameters as messages have them, by ascending key.
     *
     * @throws IllegalArgumentException if they do not go together
     */
    static void append(List<SvcbParameter> parameters, WireBuffer out) {
        var ordered = new ArrayList<>(parameters);
        ordered.sort(Comparator.comparingInt(SvcbParameter::key));
        check(ordered);
        for (var parameter : ordered) {
            out.u16(parameter.key);
            out.u16(parameter.value.length());
            parameter.value.appendTo(out);
        }
    }

    /** Reads what {@link #append} wrote; throws if it is something else. */
    static void check(byte[] data, int from, int to) {
        var parameters = new ArrayList<SvcbParameter>();
        int at = from;
        while (at < to) {
            int octets = at + 4 > to ? to : (data[at + 2] & 0xFF) << 8 | (data[at + 3] & 0xFF);
            if (at + 4 + octets > to) {
                throw new IllegalArgumentException("parameter: truncated (expected: a key, a length and a value)");
            }
            int key = (data[at] & 0xFF) << 8 | (data[at + 1] & 0xFF);
            parameters.add(new SvcbParameter(key, OctetString.of(data, at + 4, octets)));
            at += 4 + octets;
        }
        check(parameters);
    }

    private static void check(List<SvcbParameter> parameters) {
        int last = -1;
        for (var parameter : parameters) {
            if (parameter.key <= last) {
                throw new IllegalArgumentException(
                        "parameter: key" + parameter.key + " (expected: unique keys in ascending order)");
            }
            last = parameter.key;
        }
        for (var parameter : parameters) {
            if (parameter.key == MANDATORY) {
                checkMandatory(parameter.value.toByteArray(), parameters);
            }
        }
        if (has(parameters, NO_DEFAULT_ALPN) && !has(parameters, ALPN)) {
            throw new IllegalArgumentException("parameter: no-default-alpn requires alpn");
        }
    }

    private static boolean has(List<SvcbParameter> parameters, int key) {
        return parameters.stream().anyMatch(parameter -> parameter.key == key);
    }

    /** Ascending keys other than itself, each of them there (RFC 9460, section 8). */
    private static void checkMandatory(byte[] keys, List<SvcbParameter> parameters) {
        int last = MANDATORY;
        boolean right = keys.length > 0 && keys.length % 2 == 0;
        for (int i = 0; right && i < keys.length; i += 2) {
            int key = (keys[i] & 0xFF) << 8 | (keys[i + 1] & 0xFF);
            right = key > last && has(parameters, key);
            last = key;
        }
        if (!right) {
            throw new IllegalArgumentException(
                    "parameter: mandatory must list other parameters of this record, each once");
        }
    }
}
