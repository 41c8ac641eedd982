package io.headgate.proxy.tls;

import java.util.List;

/**
 * The parameters that a listener negotiates. Each list is in order of preference.
 *
 * @param protocols the ALPN names; empty to negotiate none, whatever the client offers
 * @param ciphers the IANA names of TLS 1.2 suites; empty for the library's defaults
 * @param groups the key exchange groups; empty for the library's defaults
 */
public record TlsParameters(
        ServerTls.MinVersion minVersion, List<String> protocols, List<String> ciphers, List<String> groups) {

    /** For TLS-ALPN-01 (RFC 8737). A listener's restrictions do not apply, because the CA might not meet them. */
    static final TlsParameters ALPN_CHALLENGE =
            new TlsParameters(ServerTls.MinVersion.TLS_1_2, List.of("acme-tls/1"), List.of(), List.of());

    public TlsParameters {
        protocols = List.copyOf(protocols);
        ciphers = List.copyOf(ciphers);
        groups = List.copyOf(groups);
    }

    /** Returns the parameters of an HTTPS listener. */
    public static TlsParameters forHttp(
            ServerTls.MinVersion minVersion, boolean http2, List<String> ciphers, List<String> groups) {
        return new TlsParameters(minVersion, http2 ? List.of("h2", "http/1.1") : List.of("http/1.1"), ciphers, groups);
    }
}
