package io.headgate.proxy.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.HeaderId;
import io.headgate.http.MessageHead;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;

/**
 * The opening handshake of a WebSocket over HTTP/1.1 (RFC 6455, section 4). An HTTP/2 endpoint gets it as an extended
 * CONNECT, which has neither a key nor a 101 (RFC 8441, section 5), so the proxy completes it on the endpoint's behalf.
 * Immutable.
 */
public final class WebSocketHandshake {
    private static final byte[] ACCEPT = ByteSink.ascii("sec-websocket-accept");
    private static final String ACCEPT_GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    /** Empty if the client sent none. */
    private final String key;

    public WebSocketHandshake(RequestHead request) {
        int i = request.find(HeaderId.SEC_WEBSOCKET_KEY);
        key = i < 0 ? "" : value(request, i);
    }

    /** Whether a request without a body opens a WebSocket. */
    public static boolean isRequested(RequestHead request) {
        return request.upgradeRequested() && request.method() == RequestMethod.GET && upgradesToWebSocket(request);
    }

    /** Whether the first Upgrade header, which is the one that is forwarded, lists {@code websocket}. */
    public static boolean upgradesToWebSocket(MessageHead head) {
        int i = head.find(HeaderId.UPGRADE);
        return i >= 0
                && Arrays.stream(value(head, i).split(",", -1))
                        .anyMatch(protocol -> protocol.strip().equalsIgnoreCase("websocket"));
    }

    private static String value(MessageHead head, int i) {
        return new String(head.bytes(), head.valueStart(i), head.valueEnd(i) - head.valueStart(i), ISO_8859_1);
    }

    /** Returns the head of the 101 that stands for a 2xx response to the extended CONNECT. */
    public byte[] switchingProtocols(ResponseHead accepted) {
        ByteSink out = new ByteSink(256);
        out.put("HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\n");
        byte[] in = accepted.bytes();
        for (int i = 0; i < accepted.headerCount(); i++) {
            if (!accepted.hopByHop(i)
                    && accepted.headerId(i) != HeaderId.CONTENT_LENGTH
                    && !HeaderEdits.equalsIgnoreCase(ACCEPT, in, accepted.nameStart(i), accepted.nameEnd(i))) {
                out.put(in, accepted.lineStart(i), accepted.lineEnd(i));
            }
        }
        out.put(ACCEPT);
        out.put(": " + acceptValue() + "\r\n\r\n");
        return Arrays.copyOf(out.bytes(), out.length());
    }

    private String acceptValue() {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-1").digest((key + ACCEPT_GUID).getBytes(ISO_8859_1));
            return Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-1", e);
        }
    }
}
