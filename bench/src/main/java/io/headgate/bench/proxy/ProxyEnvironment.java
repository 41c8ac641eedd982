package io.headgate.bench.proxy;

import java.nio.file.Path;

/**
 * The directory, ports and certificate from which the configuration of a proxy under test is generated.
 *
 * @param folder its own folder, for configuration, pid file, temporary files and log
 * @param httpPort loopback port of the plain listener
 * @param tlsPort loopback port of the TLS listener
 * @param http3Port loopback port of the HTTP/3 listener, or 0 for none. On the TLS listener, HTTP/3 would add an
 *     {@code Alt-Svc} header to the responses of other rows.
 * @param backendPort loopback port to forward to
 * @param backendHttp2Port the same for HTTP/2 without TLS
 * @param connections client connections it has to be able to hold
 */
public record ProxyEnvironment(
        Path folder,
        int httpPort,
        int tlsPort,
        int http3Port,
        int backendPort,
        int backendHttp2Port,
        BenchCertificate certificate,
        int connections) {

    /** The address of the listener that requires a client certificate. It has the port of the TLS listener. */
    static final String MUTUAL_TLS_ADDRESS = "127.0.0.2";

    boolean hasHttp3() {
        return http3Port != 0;
    }

    String mutualTlsAuthority() {
        return MUTUAL_TLS_ADDRESS + ":" + tlsPort;
    }
}
