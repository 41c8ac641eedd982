package io.headgate.configuration.compile;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.headgate.pki.CertifiedKey;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** One HTTP/1.1 or HTTP/2 connection on which each request can name any host. */
final class TlsTestClient implements AutoCloseable {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;

    private final Socket socket;
    private final DataInputStream in;
    private final boolean isHttp2;
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
    private int stream = -1;
    private final List<String> altSvc = new ArrayList<>();

    TlsTestClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        if (socket instanceof SSLSocket tls) {
            tls.startHandshake();
        }
        in = new DataInputStream(socket.getInputStream());
        isHttp2 =
                socket instanceof SSLSocket tls && tls.getApplicationProtocol().equals("h2");
        if (isHttp2) {
            socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
            writeFrame(SETTINGS, 0, 0, Unpooled.EMPTY_BUFFER);
        }
    }

    static SSLContext context(@Nullable CertifiedKey identity) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                identity == null ? new KeyManager[0] : new KeyManager[] {identity},
                InsecureTrustManagerFactory.INSTANCE.getTrustManagers(),
                null);
        return context;
    }

    /** Returns the subject of the server's certificate. */
    String subject() throws IOException {
        return ((SSLSocket) socket).getSession().getPeerPrincipal().getName();
    }

    String protocol() {
        return ((SSLSocket) socket).getApplicationProtocol();
    }

    /** Returns the values of {@code Alt-Svc} in the latest response. */
    List<String> altSvc() {
        return List.copyOf(altSvc);
    }

    boolean isClosedByServer() throws IOException {
        return in.read() < 0;
    }

    String get(String host) throws Exception {
        return get(host, "/");
    }

    /** Returns {@code STATUS BODY}, or {@code STATUS LOCATION} for an HTTP/1.1 redirect. Headers need HTTP/1.1. */
    String get(String host, String target, String... headers) throws Exception {
        altSvc.clear();
        return (isHttp2 ? getHttp2(host, target) : getHttp1(host, target, headers)).strip();
    }

    private String getHttp1(String host, String target, String... headers) throws IOException {
        var request = new StringBuilder("GET " + target + " HTTP/1.1\r\nHost: " + host + "\r\n");
        for (String header : headers) {
            request.append(header).append("\r\n");
        }
        socket.getOutputStream().write((request + "\r\n").getBytes(US_ASCII));
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readUnsignedByte());
        }
        head.toString()
                .lines()
                .filter(line -> line.toLowerCase(Locale.ROOT).startsWith("alt-svc: "))
                .forEach(line -> altSvc.add(line.substring("alt-svc: ".length())));
        byte[] body = in.readNBytes(Integer.parseInt(header(head, "content-length: ")));
        return head.substring(9, 13) + header(head, "location: ") + new String(body, US_ASCII);
    }

    private static String header(StringBuilder head, String prefix) {
        int start = head.toString().toLowerCase(Locale.ROOT).indexOf(prefix);
        return start < 0 ? "" : head.substring(start + prefix.length(), head.indexOf("\r", start));
    }

    private String getHttp2(String host, String path) throws IOException, Http2Exception {
        stream += 2;
        // HPACK: GET and https by index, then :path and :authority as literals.
        ByteBuf block = Unpooled.buffer().writeByte(0x82).writeByte(0x87);
        block.writeByte(4).writeByte(path.length()).writeCharSequence(path, US_ASCII);
        block.writeByte(1).writeByte(host.length()).writeCharSequence(host, US_ASCII);
        writeFrame(HEADERS, END_STREAM | END_HEADERS, stream, block);
        var response = new StringBuilder();
        while (true) {
            int lengthAndType = in.readInt();
            int flags = in.readUnsignedByte();
            boolean isOurs = in.readInt() == stream;
            byte[] payload = in.readNBytes(lengthAndType >>> 8);
            if (isOurs && (lengthAndType & 0xff) == HEADERS) {
                var headers = decoder.decodeHeaders(stream, Unpooled.wrappedBuffer(payload));
                headers.getAll("alt-svc").forEach(value -> altSvc.add(value.toString()));
                response.append(headers.status()).append(' ');
            } else if (isOurs && (lengthAndType & 0xff) == DATA) {
                response.append(new String(payload, US_ASCII));
            }
            if (isOurs && (flags & END_STREAM) != 0) {
                return response.toString();
            }
        }
    }

    private void writeFrame(int type, int flags, int streamId, ByteBuf payload) throws IOException {
        ByteBuf frame = Unpooled.buffer()
                .writeMedium(payload.readableBytes())
                .writeByte(type)
                .writeByte(flags);
        socket.getOutputStream()
                .write(ByteBufUtil.getBytes(frame.writeInt(streamId).writeBytes(payload)));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
