package io.headgate.proxy.testing;

import io.headgate.proxy.Proxy;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.stream.Stream;

/** A connection over TLS in any version of HTTP, on Netty's client codecs. It accepts any certificate. */
public interface StreamClient extends AutoCloseable {
    /** The SNI name and the authority of requests, unless a test sets others. */
    String HOST = "a.example";

    /** The daemon thread of all clients. */
    EventLoopGroup LOOP = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("test-client", /* daemon= */ true), NioIoHandler.newFactory());

    enum Version {
        HTTP_1_1("HTTP/1.1"),
        HTTP_2("HTTP/2"),
        HTTP_3("HTTP/3");

        private final String protocol;

        Version(String protocol) {
            this.protocol = protocol;
        }

        /** Returns the name in logs and traces. */
        public String protocol() {
            return protocol;
        }

        /** Connects to the listener of a {@link SnapshotBuilder}. */
        public StreamClient connect(Proxy proxy) throws IOException {
            return switch (this) {
                case HTTP_1_1 -> TcpStreamClient.http1(proxy.localAddress(SnapshotBuilder.LISTENER));
                case HTTP_2 -> TcpStreamClient.http2(proxy.localAddress(SnapshotBuilder.LISTENER));
                case HTTP_3 -> RawHttp3Connection.to(proxy.localAddress(SnapshotBuilder.QUIC_LISTENER));
            };
        }
    }

    /** Opens a stream, and sends nothing on it. In HTTP/1.1, the previous response must have ended. */
    ClientStream open();

    /** Sends a head, and leaves the request open. */
    default ClientStream begin(String method, String path, String... more) {
        return open().headers(/* end= */ false, head(method, path, more));
    }

    /** Sends a request without a body. */
    default ClientStream request(String method, String path, String... more) {
        return open().headers(/* end= */ true, head(method, path, more));
    }

    default ClientStream get(String path, String... more) {
        return request("GET", path, more);
    }

    static String[] head(String method, String path, String... more) {
        return Stream.concat(
                        Stream.of(":method: " + method, ":scheme: https", ":authority: " + HOST, ":path: " + path),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    boolean isOpen();

    @Override
    void close();
}
