package io.headgate.sandbox.egress;

import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Issues the TLS certificates with which the egress stub impersonates any host that an application calls. Guarded by
 * this object's lock.
 */
public final class StubCertificates {
    /** An application may have the wrong clock: that is a finding, and no reason to hear nothing of it. */
    private static final Duration LIFE = Duration.ofDays(365);

    /** Whoever calls more hosts waits for new keys. */
    private static final int MAX_HOSTS = 1_000;

    private final CertificateIssuer issuer;
    private final Map<String, SSLContext> contexts = new HashMap<>();

    StubCertificates(CertificateIssuer issuer) {
        this.issuer = issuer;
    }

    public static CertificateIssuer authority() throws GeneralSecurityException {
        return CertificateIssuer.create("Headgate's rehearsal", Instant.now().minus(LIFE), LIFE.multipliedBy(2));
    }

    /** @param host a name or an address */
    synchronized SSLContext of(String host) throws GeneralSecurityException {
        SSLContext context = contexts.get(host);
        if (context == null) {
            if (contexts.size() >= MAX_HOSTS) {
                contexts.clear();
            }
            CertifiedKey key = issuer.issue(host, List.of(host), Instant.now().minus(LIFE), LIFE.multipliedBy(2));
            context = SSLContext.getInstance("TLS");
            // Without the empty list it would read all authorities that Java knows.
            context.init(new KeyManager[] {key}, new TrustManager[0], null);
            contexts.put(host, context);
        }
        return context;
    }
}
