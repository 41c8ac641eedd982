package io.headgate.proxy.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.proxy.http2.Http2Constants;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Locale;

/** A client for either HTTP version, with at most one request in flight. Confined to one thread. */
public interface TestClient extends AutoCloseable {
    enum Version {
        HTTP1,
        HTTP2;

        public TestClient connect(InetSocketAddress address) throws IOException {
            return this == HTTP1
                    ? new Http1(RawHttp1Connection.to(address))
                    : new Http2Client(RawHttp2Connection.client(address));
        }
    }

    enum Leaving {
        /** In order, with the connection. */
        CLOSE,
        /** By a reset: of the connection, or of the request's stream where there is one. */
        RESET
    }

    /**
     * A response.
     *
     * @param head a status line or what stands for it, and the fields
     */
    record Answer(int status, String head, String body) {
        public String field(String name) {
            return RawHttp1Connection.field(head, name).orElse("");
        }
    }

    /** Sends a whole request; without content it is one that has none. */
    TestClient post(String content, String... fields) throws IOException;

    /** Sends content whose length is not told before its end. */
    TestClient postUnsized(String content) throws IOException;

    /** Reads the response of the last request. */
    Answer answer() throws IOException;

    void leave(Leaving how) throws IOException;

    @Override
    void close() throws IOException;

    /** HTTP/1.1. */
    record Http1(RawHttp1Connection wire) implements TestClient {
        private static final String POST = "POST /echo HTTP/1.1\r\nHost: a\r\n";

        @Override
        public TestClient post(String content, String... fields) throws IOException {
            StringBuilder request = new StringBuilder(POST);
            for (String field : fields) {
                request.append(field).append("\r\n");
            }
            request.append("Content-Length: ").append(content.length()).append("\r\n\r\n");
            wire.send(request + content);
            return this;
        }

        @Override
        public TestClient postUnsized(String content) throws IOException {
            String size = Integer.toHexString(content.length()).toUpperCase(Locale.ROOT);
            wire.send(POST + "Transfer-Encoding: chunked\r\n\r\n" + size + "\r\n" + content + "\r\n0\r\n\r\n");
            return this;
        }

        @Override
        public Answer answer() throws IOException {
            RawHttp1Connection.Message message = wire.read();
            return new Answer(message.status(), message.head(), message.body());
        }

        @Override
        public void leave(Leaving how) throws IOException {
            switch (how) {
                case CLOSE -> wire.close();
                case RESET -> wire.reset();
            }
        }

        @Override
        public void close() throws IOException {
            wire.close();
        }
    }

    /** HTTP/2 by prior knowledge. */
    final class Http2Client implements TestClient {
        private final RawHttp2Connection wire;
        private int streamId = -1;

        private Http2Client(RawHttp2Connection wire) {
            this.wire = wire;
        }

        @Override
        public TestClient post(String content, String... fields) throws IOException {
            streamId += 2;
            wire.headers(streamId, content.isEmpty(), RawHttp2Connection.request("POST", "/echo", fields));
            if (!content.isEmpty()) {
                wire.data(streamId, /* end= */ true, content.getBytes(ISO_8859_1));
            }
            return this;
        }

        @Override
        public TestClient postUnsized(String content) throws IOException {
            return post(content);
        }

        @Override
        public Answer answer() throws IOException {
            RawHttp2Connection.Seen seen = wire.over(streamId);
            String status = seen.blocks.getFirst().getFirst().substring(":status: ".length());
            return new Answer(Integer.parseInt(status), String.join("\r\n", seen.blocks.getFirst()), seen.text());
        }

        @Override
        public void leave(Leaving how) throws IOException {
            switch (how) {
                case CLOSE -> wire.close();
                case RESET -> wire.reset(streamId, Http2Constants.CANCEL);
            }
        }

        @Override
        public void close() throws IOException {
            wire.close();
        }
    }
}
