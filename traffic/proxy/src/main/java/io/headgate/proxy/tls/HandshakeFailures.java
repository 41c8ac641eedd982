package io.headgate.proxy.tls;

import io.headgate.proxy.stats.TlsRejection;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Classifies the exceptions of failed handshakes for a listener's counters. */
public final class HandshakeFailures {
    /** Parts of the messages of BoringSSL and of the JDK, which have no exception types for these failures. */
    private static final Map<TlsRejection, List<String>> MESSAGES = Map.of(
            TlsRejection.CLIENT_CERTIFICATE_REQUIRED,
            List.of("PEER_DID_NOT_RETURN_A_CERTIFICATE", "Empty client certificate chain"),
            TlsRejection.NO_COMMON_PARAMETERS,
            List.of("NO_SHARED_CIPHER", "NO_SHARED_GROUP", "UNSUPPORTED_PROTOCOL", "no cipher suites in common"));

    // Alerts of RFC 8446, section 6.
    private static final byte INTERNAL_ERROR = 80;
    private static final byte UNRECOGNIZED_NAME = 112;
    private static final byte NO_APPLICATION_PROTOCOL = 120;

    /** Reports that Headgate has rejected a ClientHello itself. */
    static final class HelloRejectedException extends SSLHandshakeException {
        private static final long serialVersionUID = 1;

        private final TlsRejection reason;

        HelloRejectedException(TlsRejection reason) {
            super(reason.code());
            this.reason = reason;
        }
    }

    private HandshakeFailures() {}

    /** Returns the record that rejects a ClientHello. */
    public static byte[] alert(TlsRejection reason) {
        // A TLS 1.2 record of two bytes: a fatal alert.
        return new byte[] {21, 3, 3, 0, 2, 2, alertCode(reason)};
    }

    static byte alertCode(TlsRejection reason) {
        return switch (reason) {
            case UNRECOGNIZED_NAME -> UNRECOGNIZED_NAME;
            case APPLICATION_PROTOCOL -> NO_APPLICATION_PROTOCOL;
            default -> INTERNAL_ERROR;
        };
    }

    public static TlsRejection reasonOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            TlsRejection reason = switch (cause) {
                case HelloRejectedException rejected -> rejected.reason;
                case ClientCertificateException rejected -> rejected.reason();
                case SslHandshakeTimeoutException _ -> TlsRejection.TIMEOUT;
                default -> byMessage(Objects.toString(cause.getMessage(), ""));
            };
            if (reason != null) {
                return reason;
            }
        }
        return TlsRejection.OTHER;
    }

    /** Returns the explanation of a failure that is due to the client's certificate, or null for any other. */
    public static @Nullable String certificateProblem(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ClientCertificateException rejected) {
                return rejected.getMessage();
            }
        }
        return reasonOf(failure) == TlsRejection.CLIENT_CERTIFICATE_REQUIRED
                ? "it sent no certificate, or has none with an RSA, P-256 or P-384 key"
                : null;
    }

    private static @Nullable TlsRejection byMessage(String message) {
        for (var entry : MESSAGES.entrySet()) {
            if (entry.getValue().stream().anyMatch(message::contains)) {
                return entry.getKey();
            }
        }
        return null;
    }
}
