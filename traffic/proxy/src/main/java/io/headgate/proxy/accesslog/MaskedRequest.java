package io.headgate.proxy.accesslog;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.HeadLimits;
import io.headgate.http.RequestHead;
import io.headgate.proxy.filter.ClientIdentity;
import io.headgate.proxy.filter.RequestDetails;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.RequestOrigin;
import java.net.InetSocketAddress;
import java.util.Arrays;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** A request as the variables of log templates see it: without the values of secret parameters. */
record MaskedRequest(RequestHead head, LoggedConnection connection, String protocol) implements RequestDetails {
    /** The largest head of any listener. */
    private static final int MAX_HEAD_BYTES = 1 << 20;

    /** Returns null if masking has made the head too long. */
    static @Nullable MaskedRequest of(
            RequestHead request, LoggedConnection connection, String protocol, @Nullable QueryMask mask) {
        RequestHead head = mask == null ? request : masked(request, mask);
        return head == null ? null : new MaskedRequest(head, connection, protocol);
    }

    private static @Nullable RequestHead masked(RequestHead request, QueryMask mask) {
        byte[] in = request.bytes();
        int from = request.methodStart();
        int to = request.headersEnd();
        var out = new ByteSink(to - from + 16);
        out.put(in, from, request.targetStart());
        mask.putUrl(out, in, request.targetStart(), request.targetEnd());
        int copied = request.targetEnd();
        for (int i = 0; i < request.headerCount(); i++) {
            out.put(in, copied, request.valueStart(i));
            mask.putHeader(out, request, i);
            copied = request.valueEnd(i);
        }
        out.put(in, copied, to);
        if (Arrays.equals(out.bytes(), 0, out.length(), in, from, to)) {
            return request;
        }
        out.putCrlf();
        var head = new RequestHead(new HeadLimits(MAX_HEAD_BYTES, MAX_HEAD_BYTES, Math.max(1, request.headerCount())));
        return head.parse(out.bytes(), 0, out.length()) == out.length() ? head : null;
    }

    @Override
    public RequestOrigin origin() {
        return connection.client();
    }

    @Override
    public InetSocketAddress peerAddress() {
        return connection.peer();
    }

    @Override
    public InetSocketAddress listenerAddress() {
        return connection.local();
    }

    @Override
    public @Nullable SSLSession tlsSession() {
        return connection.tlsSession();
    }

    @Override
    public @Nullable ClientIdentity clientIdentity() {
        return connection.clientIdentity(head);
    }

    @Override
    public String originalTarget() {
        String path = head.pathIsEmpty() ? "/" : text(head.pathStart(), head.pathEnd());
        return head.queryStart() < 0 ? path : path + "?" + text(head.queryStart(), head.queryEnd());
    }

    private String text(int from, int to) {
        return new String(head.bytes(), from, to - from, ISO_8859_1);
    }
}
