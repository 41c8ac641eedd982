package io.headgate.preamble;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.preamble.ProxyProtocolHeader.Incomplete;
import io.headgate.preamble.ProxyProtocolHeader.Malformed;
import io.headgate.preamble.ProxyProtocolHeader.Own;
import io.headgate.preamble.ProxyProtocolHeader.Proxied;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses both versions of a {@link ProxyProtocolHeader}. Stateless. */
final class ProxyProtocolReader {
    static final byte[] SIGNATURE_V1 = {'P', 'R', 'O', 'X', 'Y', ' '};
    static final byte[] SIGNATURE_V2 = {0x0D, 0x0A, 0x0D, 0x0A, 0x00, 0x0D, 0x0A, 0x51, 0x55, 0x49, 0x54, 0x0A};

    /** The longest line that the specification allows, its end included. */
    private static final int MAX_LINE = 107;

    private static final Pattern IPV4 = Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}");
    private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");
    private static final Pattern PORT = Pattern.compile("0|[1-9][0-9]{0,4}");

    static final int FIXED_V2 = 16;
    static final int V4_ADDRESSES = 12;
    static final int V6_ADDRESSES = 36;

    private ProxyProtocolReader() {}

    static ProxyProtocolHeader read(byte[] bytes, int from, int to) {
        if (startsLike(SIGNATURE_V1, bytes, from, to)) {
            return line(bytes, from, to);
        }
        return startsLike(SIGNATURE_V2, bytes, from, to) ? binary(bytes, from, to) : new Malformed();
    }

    /** Whether what is there is the signature or a beginning of it. */
    private static boolean startsLike(byte[] signature, byte[] bytes, int from, int to) {
        int there = Math.min(signature.length, to - from);
        return Arrays.equals(signature, 0, there, bytes, from, from + there);
    }

    private static ProxyProtocolHeader line(byte[] bytes, int from, int to) {
        int end = from;
        while (end < to && end - from < MAX_LINE && bytes[end] != '\n') {
            end++;
        }
        if (end - from >= MAX_LINE) {
            return new Malformed();
        }
        if (end == to) {
            return new Incomplete();
        }
        int length = end + 1 - from;
        if (bytes[end - 1] != '\r') {
            return new Malformed();
        }
        String[] words = new String(bytes, from, length - 2, ISO_8859_1).split(" ", -1);
        if (words[1].equals("UNKNOWN")) {
            return new Own(length);
        }
        Pattern address = switch (words[1]) {
            case "TCP4" -> IPV4;
            case "TCP6" -> IPV6;
            default -> null;
        };
        if (address == null || words.length != 6) {
            return new Malformed();
        }
        InetSocketAddress source = endpoint(address, words[2], words[4]);
        InetSocketAddress destination = endpoint(address, words[3], words[5]);
        return source == null || destination == null ? new Malformed() : new Proxied(length, source, destination);
    }

    private static @Nullable InetSocketAddress endpoint(Pattern form, String address, String port) {
        if (!form.matcher(address).matches() || !PORT.matcher(port).matches() || Integer.parseInt(port) > 0xFFFF) {
            return null;
        }
        try {
            return new InetSocketAddress(InetAddress.ofLiteral(address), Integer.parseInt(port));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    private static ProxyProtocolHeader binary(byte[] bytes, int from, int to) {
        int there = to - from;
        if (there < FIXED_V2) {
            return new Incomplete();
        }
        int length = FIXED_V2 + u16(bytes, from + 14);
        if (length > ProxyProtocolHeader.MAX_BYTES) {
            return new Malformed();
        }
        if (there < length) {
            return new Incomplete();
        }
        int announced = length - FIXED_V2;
        int addresses = from + FIXED_V2;
        return switch (bytes[from + 12]) {
            case 0x20 -> new Own(length);
            case 0x21 ->
                switch (bytes[from + 13]) {
                    // Not said, and the names of UNIX sockets.
                    case 0x00, 0x31, 0x32 -> new Own(length);
                    case 0x11, 0x12 ->
                        announced < V4_ADDRESSES ? new Malformed() : proxied(bytes, addresses, 4, length);
                    case 0x21, 0x22 ->
                        announced < V6_ADDRESSES ? new Malformed() : proxied(bytes, addresses, 16, length);
                    default -> new Malformed();
                };
            default -> new Malformed();
        };
    }

    private static ProxyProtocolHeader proxied(byte[] bytes, int at, int addressBytes, int length) {
        int ports = at + 2 * addressBytes;
        return new Proxied(
                length,
                endpoint(bytes, at, addressBytes, u16(bytes, ports)),
                endpoint(bytes, at + addressBytes, addressBytes, u16(bytes, ports + 2)));
    }

    private static InetSocketAddress endpoint(byte[] bytes, int at, int addressBytes, int port) {
        try {
            return new InetSocketAddress(
                    InetAddress.getByAddress(Arrays.copyOfRange(bytes, at, at + addressBytes)), port);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(addressBytes + " bytes (expected: 4 or 16)", e);
        }
    }

    private static int u16(byte[] bytes, int at) {
        return (bytes[at] & 0xFF) << 8 | (bytes[at + 1] & 0xFF);
    }
}
