package io.headgate.bench.proxy;

import java.util.List;

/**
 * One line of the comparison.
 *
 * @param title its name in tables and on the command line
 * @param body what is asked for
 * @param transport which listener is asked
 * @param load how
 */
public record Row(String title, Backend.Body body, Transport transport, Load load) {

    /** For proxies that read requests, in the order of the table. */
    public static final List<Row> LAYER_7 = List.of(
            new Row("http1-128", Backend.Body.SMALL, Transport.PLAIN, new EagerRequests(64)),
            new Row("http1-128-50%", Backend.Body.SMALL, Transport.PLAIN, new PacedRequests(256, 50, 0)),
            new Row("http1-128-80%", Backend.Body.SMALL, Transport.PLAIN, new PacedRequests(256, 80, 0)),
            new Row("http1-64k", Backend.Body.LARGE, Transport.PLAIN, new Wrk(64)),
            new Row("tls-128", Backend.Body.SMALL, Transport.TLS, new Wrk(64)),
            new Row("tls-64k", Backend.Body.LARGE, Transport.TLS, new Wrk(64)),
            new Row("h2-128", Backend.Body.SMALL, Transport.TLS, new H2Streams(16, 10)),
            new Row("h2-64k", Backend.Body.LARGE, Transport.TLS, new H2Streams(16, 10)),
            new Row("h2-endpoints", Backend.Body.BY_HTTP2, Transport.PLAIN, new EagerRequests(64)),
            new Row("http1-128-limited", Backend.Body.LIMITED, Transport.PLAIN, new EagerRequests(64)),
            new Row("http1-128-serial", Backend.Body.SMALL, Transport.PLAIN, new EagerRequests(1)),
            new Row("tls-handshake", Backend.Body.SMALL, Transport.TLS, new NewTlsConnections(200)));

    /** For proxies that forward bytes. */
    static final List<Row> LAYER_4 = List.of(
            new Row("tcp-short", Backend.Body.SMALL, Transport.PLAIN, new NewConnections(64)),
            new Row("tcp-message", Backend.Body.SMALL, Transport.PLAIN, new EagerRequests(64)),
            new Row("tcp-serial", Backend.Body.SMALL, Transport.PLAIN, new EagerRequests(1)),
            new Row("tcp-bulk", Backend.Body.MEBIBYTE, Transport.PLAIN, new Wrk(16)),
            new Row("udp-message", Backend.Body.SMALL, Transport.DATAGRAMS, new EchoedDatagrams(64)));

    /** A subject's listeners. */
    public enum Transport {
        PLAIN,
        TLS,
        /** UDP, on the same port as {@link #PLAIN}, in front of the backend's port. */
        DATAGRAMS
    }

    /** @param mostPerSecond what the slowest subject can take */
    Row at(double mostPerSecond) {
        return load instanceof PacedRequests paced ? new Row(title, body, transport, paced.of(mostPerSecond)) : this;
    }

    boolean hasNewConnectionPerRequest() {
        return load instanceof NewTlsConnections || load instanceof NewConnections;
    }

    String url(Site site) {
        return switch (transport) {
            case PLAIN -> "http://127.0.0.1:" + site.httpPort() + body.path();
            case TLS -> "https://127.0.0.1:" + site.tlsPort() + body.path();
            case DATAGRAMS -> "udp://" + site.httpPort() + "/" + site.backendPort();
        };
    }
}
