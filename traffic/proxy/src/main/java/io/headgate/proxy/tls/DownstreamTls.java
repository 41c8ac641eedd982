package io.headgate.proxy.tls;

import io.headgate.proxy.filter.ClientIdentity;
import io.headgate.proxy.stats.TlsRejection;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a client's TLS handshake, which decides what its requests may reach. Confined to one event loop.
 *
 * <p>The handshake is not trusted to have verified the client's chain: a resumed handshake verifies nothing
 * (CVE-2025-23419), and a connection can outlive a CRL. The chain is verified for the first request, and again when the
 * policy's files change or a certificate or CRL expires.
 */
public final class DownstreamTls {
    private final CertificateScope scope;
    private final ClientAuthPolicy.@Nullable Id negotiated;
    private final List<Certificate> presented;

    private @Nullable SSLSession session;

    // The last verification: the version of the policy, and either its result or its failure.
    private @Nullable ClientAuthPolicy checkedAgainst;
    private ClientChainVerifier.@Nullable Verified verified;
    private @Nullable TlsRejection failure;

    DownstreamTls(CertificateScope scope, ClientAuthPolicy.@Nullable Id negotiated, List<Certificate> presented) {
        this.scope = scope;
        this.negotiated = negotiated;
        this.presented = presented;
    }

    static DownstreamTls of(HandshakePlanner.Plan.Serve plan, SSLSession established) {
        ClientAuthPolicy policy = plan.clientAuth();
        DownstreamTls tls = policy == null
                ? new DownstreamTls(plan.scope(), /* negotiated= */ null, List.of())
                : new DownstreamTls(plan.scope(), policy.id(), peerCertificates(established));
        tls.session = established;
        return tls;
    }

    public @Nullable SSLSession session() {
        return session;
    }

    static List<Certificate> peerCertificates(SSLSession session) {
        try {
            return List.of(session.getPeerCertificates());
        } catch (SSLPeerUnverifiedException _) {
            return List.of();
        }
    }

    /** Returns whether the certificate that the client has seen is one for {@code host[from..to)}. */
    public boolean servesHost(byte[] host, int from, int to) {
        return scope.includes(host, from, to);
    }

    public boolean hasClientCertificate() {
        return !presented.isEmpty();
    }

    /** Returns why a request under {@code policy} must be rejected at that time, or null if it may be served. */
    @SuppressWarnings("ReferenceEquality") // an instance of a policy is one version of it
    public @Nullable TlsRejection check(ClientAuthPolicy policy, long epochMillis) {
        if (policy != checkedAgainst || (verified != null && epochMillis > verified.untilMillis())) {
            if (!policy.id().equals(negotiated)) {
                return TlsRejection.CLIENT_AUTH_MISMATCH;
            }
            verify(policy, Instant.ofEpochMilli(epochMillis));
        }
        return failure;
    }

    /** Returns the client's identity under {@code policy}, or null if it has no certificate that passes. */
    public @Nullable ClientIdentity identity(ClientAuthPolicy policy, long epochMillis) {
        return check(policy, epochMillis) == null && verified != null ? verified.identity() : null;
    }

    private void verify(ClientAuthPolicy policy, Instant now) {
        // An unexpected exception must not leave an earlier result in place.
        checkedAgainst = null;
        verified = null;
        if (presented.isEmpty()) {
            failure = policy.id().isRequired() ? TlsRejection.CLIENT_CERTIFICATE_REQUIRED : null;
        } else {
            try {
                verified = policy.verify(presented, now);
                failure = null;
            } catch (ClientCertificateException e) {
                failure = e.reason();
            }
        }
        checkedAgainst = policy;
    }
}
