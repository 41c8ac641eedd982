package io.headgate.base;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;

/** Decodes the socket addresses in Linux's {@code /proc/net/tcp} and similar files. */
public final class ProcNetAddress {
    private static final int DIGITS_PER_WORD = 8;

    private ProcNetAddress() {}

    /**
     * Parses text such as {@code 0100007F:1F90}, whose address consists of 32-bit words in the machine's byte order. An
     * IPv4-mapped address becomes an IPv4 address.
     */
    public static InetSocketAddress parse(String text) {
        int colon = text.indexOf(':');
        ByteBuffer bytes = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
        for (int i = 0; i < colon; i += DIGITS_PER_WORD) {
            bytes.putInt(HexFormat.fromHexDigits(text, i, i + DIGITS_PER_WORD));
        }
        try {
            return new InetSocketAddress(
                    InetAddress.getByAddress(bytes.array()), HexFormat.fromHexDigits(text, colon + 1, text.length()));
        } catch (UnknownHostException wrongLength) {
            throw new IllegalArgumentException("address: " + text + " (expected: 8 or 32 digits)", wrongLength);
        }
    }
}
