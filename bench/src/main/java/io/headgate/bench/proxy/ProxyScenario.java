package io.headgate.bench.proxy;

import java.util.List;

/**
 * One scenario of a proxy benchmark, shown as one row of its report.
 *
 * @param title its name in tables and on the command line
 * @param body what is asked for
 * @param transport which listener is asked
 * @param load how
 */
public record ProxyScenario(String title, RequestedBody body, Transport transport, ProxyLoad load) {

    /** For proxies that read requests, in the order of the table. */
    public static final List<ProxyScenario> LAYER_7 = List.of(
            new ProxyScenario("http1-128", NginxBackend.Body.SMALL, Transport.PLAIN, new ClosedLoopRequests(64)),
            new ProxyScenario(
                    "http1-128-50%", NginxBackend.Body.SMALL, Transport.PLAIN, new FixedRateRequests(256, 50, 0)),
            new ProxyScenario(
                    "http1-128-80%", NginxBackend.Body.SMALL, Transport.PLAIN, new FixedRateRequests(256, 80, 0)),
            new ProxyScenario("http1-64k", NginxBackend.Body.LARGE, Transport.PLAIN, new WrkLoad(64)),
            new ProxyScenario("upload-64k", new BufferedUpload(0), Transport.PLAIN, new BufferedUpload(0)),
            new ProxyScenario("upload-chunked", new BufferedUpload(8), Transport.PLAIN, new BufferedUpload(8)),
            new ProxyScenario("tls-128", NginxBackend.Body.SMALL, Transport.TLS, new WrkLoad(64)),
            new ProxyScenario("tls-64k", NginxBackend.Body.LARGE, Transport.TLS, new WrkLoad(64)),
            new ProxyScenario("h2-128", NginxBackend.Body.SMALL, Transport.TLS, new Http2StreamLoad(16, 10)),
            new ProxyScenario("h2-64k", NginxBackend.Body.LARGE, Transport.TLS, new Http2StreamLoad(16, 10)),
            http3("h3-128", NginxBackend.Body.SMALL),
            http3("h3-64k", NginxBackend.Body.LARGE),
            new ProxyScenario("h2-endpoints", NginxBackend.Body.BY_HTTP2, Transport.PLAIN, new ClosedLoopRequests(64)),
            new ProxyScenario(
                    "http1-128-limited", NginxBackend.Body.LIMITED, Transport.PLAIN, new ClosedLoopRequests(64)),
            new ProxyScenario("http1-128-logged", LoggedBody.COMBINED, Transport.PLAIN, new ClosedLoopRequests(64)),
            new ProxyScenario("http1-128-tied", NginxBackend.Body.TIED, Transport.PLAIN, new ClosedLoopRequests(64)),
            new ProxyScenario(
                    "http1-128-queued", NginxBackend.Body.QUEUED, Transport.PLAIN, new ClosedLoopRequests(64)),
            new ProxyScenario("http1-128-serial", NginxBackend.Body.SMALL, Transport.PLAIN, new ClosedLoopRequests(1)),
            new ProxyScenario("tls-handshake", NginxBackend.Body.SMALL, Transport.TLS, new TlsHandshakeLoad(200)),
            serialHandshakes("tls-x25519", Transport.TLS, "X25519"),
            serialHandshakes("tls-mlkem", Transport.TLS, "X25519MLKEM768"),
            serialHandshakes("tls-client-cert", Transport.MUTUAL_TLS, "X25519"),
            new ProxyScenario("file-1k", ServedFile.KIBIBYTE, Transport.PLAIN, new ClosedLoopRequests(64)),
            new ProxyScenario("file-1m", ServedFile.MEBIBYTE, Transport.PLAIN, new ClosedLoopRequests(16)),
            new ProxyScenario("gzip-64k", ServedFile.GZIPPED, Transport.PLAIN, new GzipRequests(16)),
            new ProxyScenario("jwt-cached", ProtectedBody.JWT, Transport.PLAIN, new BearerRequests(64, 1_000)),
            // Twice as many tokens as Headgate's cache holds, so that each is evicted before it returns.
            new ProxyScenario("jwt-uncached", ProtectedBody.JWT, Transport.PLAIN, new BearerRequests(64, 20_000)),
            new ProxyScenario("forward-auth", ProtectedBody.FORWARD_AUTH, Transport.PLAIN, new BearerRequests(64, 1)));

    static final ProxyScenario TCP_TLS_MESSAGE =
            new ProxyScenario("tcp-tls-message", NginxBackend.Body.SMALL, Transport.TLS, new WrkLoad(64));

    /** For proxies that forward bytes. */
    static final List<ProxyScenario> LAYER_4 = List.of(
            new ProxyScenario("tcp-short", NginxBackend.Body.SMALL, Transport.PLAIN, new ConnectionPerRequestLoad(64)),
            new ProxyScenario("tcp-message", NginxBackend.Body.SMALL, Transport.PLAIN, new ClosedLoopRequests(64)),
            new ProxyScenario("tcp-serial", NginxBackend.Body.SMALL, Transport.PLAIN, new ClosedLoopRequests(1)),
            new ProxyScenario("tcp-bulk", NginxBackend.Body.MEBIBYTE, Transport.PLAIN, new WrkLoad(16)),
            TCP_TLS_MESSAGE,
            new ProxyScenario("tcp-tls-bulk", NginxBackend.Body.MEBIBYTE, Transport.TLS, new WrkLoad(16)),
            new ProxyScenario("udp-message", NginxBackend.Body.SMALL, Transport.DATAGRAMS, new UdpEchoLoad(64)));

    /** A subject's listeners. */
    public enum Transport {
        PLAIN,
        TLS,
        MUTUAL_TLS,
        QUIC,
        /** UDP, on the same port as {@link #PLAIN}, in front of the backend's port. */
        DATAGRAMS
    }

    private static ProxyScenario serialHandshakes(String title, Transport transport, String group) {
        return new ProxyScenario(title, NginxBackend.Body.SMALL, transport, new SerialHandshakeLoad(group));
    }

    private static ProxyScenario http3(String title, NginxBackend.Body body) {
        return new ProxyScenario(
                title,
                body,
                Transport.QUIC,
                new Http3StreamLoad(16, 10, body.content().length()));
    }

    /** @param mostPerSecond what the slowest subject can take */
    ProxyScenario at(double mostPerSecond) {
        return load instanceof FixedRateRequests paced
                ? new ProxyScenario(title, body, transport, paced.of(mostPerSecond))
                : this;
    }

    boolean reachesBackend() {
        return !(body instanceof ServedFile);
    }

    /** Returns whether the row needs nothing but an HTTP/1.1 backend behind a plain and a TLS listener. */
    boolean isPlainProxying() {
        return (body == NginxBackend.Body.SMALL || body == NginxBackend.Body.LARGE)
                && transport != Transport.MUTUAL_TLS
                && !isHttp3();
    }

    boolean isHttp3() {
        return transport == Transport.QUIC;
    }

    int backendRequestsPerRequest() {
        return body == ProtectedBody.FORWARD_AUTH ? 2 : 1;
    }

    boolean hasNewConnectionPerRequest() {
        return load instanceof TlsHandshakeLoad
                || load instanceof SerialHandshakeLoad
                || load instanceof ConnectionPerRequestLoad;
    }

    public String url(ProxyEnvironment site) {
        String host = switch (body) {
            case ProtectedBody _ -> ProtectedBody.HOST;
            case LoggedBody _ -> LoggedBody.HOST;
            default -> "127.0.0.1";
        };
        return switch (transport) {
            case PLAIN -> "http://" + host + ":" + site.httpPort() + body.path();
            case TLS -> "https://127.0.0.1:" + site.tlsPort() + body.path();
            case MUTUAL_TLS -> "https://" + site.mutualTlsAuthority() + body.path();
            case QUIC -> "https://127.0.0.1:" + site.http3Port() + body.path();
            case DATAGRAMS -> "udp://" + site.httpPort() + "/" + site.backendPort();
        };
    }
}
