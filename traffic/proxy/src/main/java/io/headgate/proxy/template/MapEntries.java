package io.headgate.proxy.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.proxy.template.LookupMap.Match;
import io.headgate.proxy.template.LookupMap.RowOutcome;
import java.net.InetAddress;
import java.util.BitSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a {@link LookupMap}, and its ways to compare a key with them. Each way is a few probes of one {@link
 * ByteStringTable}, whose number does not depend on the number of entries. Not modified after {@link #trim}.
 */
final class MapEntries {
    private static final Pattern HOST = Pattern.compile("(?:\\*?\\.)?[^*.\\s][^*\\s]*|[^*.\\s][^*\\s]*\\.\\*|");
    private static final int MAX_HOST_LENGTH = 255;
    private static final Pattern ADDRESS =
            Pattern.compile("[0-9]{1,3}(?:\\.[0-9]{1,3}){3}|[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,44}");
    private static final Pattern NETWORK = Pattern.compile("([^/]+)(?:/([0-9]{1,3}))?");

    private final Match match;
    private final boolean ignoresCase;
    private final ByteStringTable table = new ByteStringTable();
    private final BitSet ipv4Lengths = new BitSet();
    private final BitSet ipv6Lengths = new BitSet();
    private int size;

    MapEntries(Match match, boolean ignoresCase) {
        this.match = match;
        this.ignoresCase = ignoresCase || match == Match.HOST;
    }

    /**
     * Adds an entry.
     *
     * @param isRow whether it is from a file, where a network may have host bits and replaces an equal one
     * @throws IllegalArgumentException if the key is invalid; the message is what was expected
     */
    RowOutcome add(String key, String value, boolean isRow) {
        RowOutcome outcome = switch (match) {
            case EXACT, PREFIX -> outcome(table.add(folded(key), value));
            case HOST -> outcome(addHost(withoutFinalDot(folded(key)), value));
            case NETWORK -> addNetwork(key, value, isRow);
        };
        size += outcome == RowOutcome.DUPLICATE ? 0 : 1;
        return outcome;
    }

    private static RowOutcome outcome(boolean isNew) {
        return isNew ? RowOutcome.ADDED : RowOutcome.DUPLICATE;
    }

    void reserve(int bytes) {
        table.reserve(bytes);
    }

    private boolean addHost(String host, String value) {
        if (host.length() > MAX_HOST_LENGTH || !HOST.matcher(host).matches()) {
            throw new IllegalArgumentException("a host such as example.com, *.example.com, .example.com or www.*");
        }
        if (!host.startsWith(".")) {
            return table.add(host, value);
        }
        boolean isNewName = table.add(host.substring(1), value);
        return table.add("*" + host, value) && isNewName;
    }

    private RowOutcome addNetwork(String text, String value, boolean isRow) {
        Matcher parts = NETWORK.matcher(text);
        byte[] address = parts.matches() ? address(parts.group(1)) : null;
        if (address == null) {
            throw new IllegalArgumentException("an address or a network, such as 10.0.0.0/8 or fd00::/8");
        }
        int bits = Byte.SIZE * address.length;
        int length = parts.group(2) == null ? bits : Integer.parseInt(parts.group(2));
        if (length > bits) {
            throw new IllegalArgumentException("a prefix length of 0.." + bits);
        }
        String network = network(address, length);
        boolean hasHostBits = !network.endsWith(new String(address, ISO_8859_1));
        if (hasHostBits && !isRow) {
            throw new IllegalArgumentException("a network address, with all bits after the prefix set to zero");
        }
        lengths(address).set(length);
        boolean isNew = table.add(network, value, /* replaces= */ isRow);
        return isNew && hasHostBits ? RowOutcome.HOST_BITS : outcome(isNew);
    }

    void trim() {
        table.trim();
    }

    int size() {
        return size;
    }

    Stream<String> values() {
        return IntStream.range(0, table.size()).mapToObj(table::value);
    }

    /** Returns the value of the best entry for a key, or null if none matches. */
    @Nullable
    String find(String key) {
        if (size == 0) {
            return null;
        }
        int entry = switch (match) {
            case EXACT -> table.find(folded(key));
            case PREFIX -> table.findLongestPrefix(folded(key));
            case HOST -> findHost(withoutFinalDot(folded(key)));
            case NETWORK -> findNetwork(address(key));
        };
        return entry == ByteStringTable.NONE ? null : table.value(entry);
    }

    /** Prefers the name itself, then the longest {@code *.suffix}, then the longest {@code prefix.*}, as nginx does. */
    private int findHost(String host) {
        int entry = table.find(host);
        int longest = table.longestKey();
        int dot = host.indexOf('.', Math.max(1, host.length() - longest));
        for (; entry == ByteStringTable.NONE && dot > 0; dot = host.indexOf('.', dot + 1)) {
            entry = table.find("*" + host.substring(dot));
        }
        dot = host.lastIndexOf('.', longest);
        for (; entry == ByteStringTable.NONE && dot > 0; dot = host.lastIndexOf('.', dot - 1)) {
            entry = table.find(host.substring(0, dot + 1) + "*");
        }
        return entry;
    }

    private int findNetwork(byte @Nullable [] address) {
        if (address == null) {
            return ByteStringTable.NONE;
        }
        BitSet lengths = lengths(address);
        int entry = ByteStringTable.NONE;
        for (int length = lengths.length() - 1;
                entry == ByteStringTable.NONE && length >= 0;
                length = lengths.previousSetBit(length - 1)) {
            entry = table.find(network(address, length));
        }
        return entry;
    }

    private BitSet lengths(byte[] address) {
        return address.length == 4 ? ipv4Lengths : ipv6Lengths;
    }

    /** Returns the key of a network: its prefix length, and the address with zeros after the prefix. */
    private static String network(byte[] address, int length) {
        byte[] key = new byte[1 + address.length];
        key[0] = (byte) length;
        for (int i = 0; i * Byte.SIZE < length; i++) {
            key[1 + i] = (byte) (address[i] & (0xFF00 >> Math.min(Byte.SIZE, length - i * Byte.SIZE)));
        }
        return new String(key, ISO_8859_1);
    }

    /** Returns 4 bytes for IPv4, also if it is mapped to IPv6, 16 for IPv6, and null for any other text. */
    private static byte @Nullable [] address(String text) {
        try {
            return ADDRESS.matcher(text).matches() ? InetAddress.ofLiteral(text).getAddress() : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    private static String withoutFinalDot(String host) {
        return host.length() > 1 && host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }

    /** Folds ASCII letters only, because the other characters are bytes of UTF-8. */
    private String folded(String key) {
        if (!ignoresCase) {
            return key;
        }
        byte[] bytes = key.getBytes(ISO_8859_1);
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = bytes[i] >= 'A' && bytes[i] <= 'Z' ? (byte) (bytes[i] | 0x20) : bytes[i];
        }
        return new String(bytes, ISO_8859_1);
    }
}
