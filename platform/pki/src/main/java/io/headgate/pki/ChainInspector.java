package io.headgate.pki;

import io.headgate.pki.CertificateChain.Authority;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Follows a chain from its leaf as a client would, by names and key identifiers. Verifies no signature, which would
 * take milliseconds for each of thousands of certificates. Used once.
 *
 * <ul>
 *   <li>Several certificates of one CA, such as an old and a renewed one, count together.
 *   <li>The path ends at a CA that this machine trusts, so the expiry of a cross-signed copy of it does not count.
 *   <li>A leaf without its issuer is normal for a private root. It is a defect if the leaf is from a public CA, whose
 *       roots never sign a leaf.
 * </ul>
 */
final class ChainInspector {
    private static final String SUBJECT_KEY_ID = "2.5.29.14";
    private static final String AUTHORITY_KEY_ID = "2.5.29.35";
    private static final int KEY_ID_TAG = 0x80;

    /** Proofs of Certificate Transparency (RFC 6962, section 3.3), which only public CAs embed. */
    private static final String SIGNED_TIMESTAMPS = "1.3.6.1.4.1.11129.2.4.2";

    /** Enough to recognize a name in a message. */
    private static final int MAX_NAME_CHARS = 200;

    private final List<X509Certificate> chain;
    private final X509Certificate leaf;
    private final Supplier<List<X509Certificate>> roots;

    /** Read at first use, which only a chain with a suspicious CA causes. */
    private static final class SystemRoots {
        static final List<X509Certificate> ALL = read();

        private static List<X509Certificate> read() {
            try {
                return List.copyOf(TrustedCas.read(TrustedCas.SYSTEM).certificates());
            } catch (IOException _) {
                return List.of();
            }
        }
    }

    ChainInspector(List<X509Certificate> chain, Supplier<List<X509Certificate>> roots) {
        this.chain = chain;
        this.leaf = chain.getFirst();
        this.roots = roots;
    }

    static List<X509Certificate> systemRoots() {
        return SystemRoots.ALL;
    }

    CertificateChain inspect() {
        CertificateValidity validity = CertificateValidity.of(leaf);
        List<Authority> limiting = chain.size() == 1 ? List.of() : limiting(validity, /* trusted= */ List.of());
        if (!limiting.isEmpty()) {
            limiting = limiting(validity, roots.get());
        }
        List<String> names = new ArrayList<>(CertificateHostMatcher.hostNames(leaf));
        names.addAll(SanType.IP.namesIn(leaf));
        return new CertificateChain(validity, limiting, defects(), names);
    }

    private List<Authority> limiting(CertificateValidity ofLeaf, List<X509Certificate> trusted) {
        List<Authority> limiting = new ArrayList<>();
        List<X509Certificate> rest = new ArrayList<>(chain.subList(1, chain.size()));
        X509Certificate current = leaf;
        while (!isIssuer(current, current) && !isTrustedThroughout(issuers(current, trusted), ofLeaf)) {
            List<X509Certificate> issuers = issuers(current, rest);
            if (issuers.isEmpty()) {
                break;
            }
            rest.removeAll(issuers);
            // A client needs no cross-signed copy of a root that it has.
            current = Collections.max(
                    issuers,
                    Comparator.comparing((X509Certificate issuer) -> isIssuer(issuer, issuer))
                            .thenComparing(X509Certificate::getNotAfter));
            CertificateValidity validity = together(issuers);
            if (validity.until().isBefore(ofLeaf.until()) || validity.from().isAfter(ofLeaf.from())) {
                limiting.add(new Authority(name(current.getSubjectX500Principal()), validity));
            }
        }
        return limiting;
    }

    private static boolean isTrustedThroughout(List<X509Certificate> roots, CertificateValidity ofLeaf) {
        return !roots.isEmpty() && !together(roots).until().isBefore(ofLeaf.until());
    }

    private static CertificateValidity together(List<X509Certificate> ofOneCa) {
        Instant from = Instant.MAX;
        Instant until = Instant.MIN;
        for (X509Certificate certificate : ofOneCa) {
            CertificateValidity validity = CertificateValidity.of(certificate);
            from = validity.from().isBefore(from) ? validity.from() : from;
            until = validity.until().isAfter(until) ? validity.until() : until;
        }
        return new CertificateValidity(from, until);
    }

    private List<String> defects() {
        List<X509Certificate> unrelated = unrelated();
        boolean isSuspicious = !unrelated.isEmpty() || leaf.getExtensionValue(SIGNED_TIMESTAMPS) != null;
        if (!isSuspicious) {
            return List.of();
        }
        boolean lacksIssuer = issuers(leaf, chain).isEmpty();
        String missing = lacksIssuer ? "its issuer " + name(leaf.getIssuerX500Principal()) + " is missing" : "";
        if (unrelated.isEmpty()) {
            return lacksIssuer
                    ? List.of(missing + ". Append the CA's intermediate certificates, as in fullchain.pem.")
                    : List.of();
        }
        String others = name(unrelated.getFirst().getSubjectX500Principal())
                + (unrelated.size() == 1 ? "" : " and " + (unrelated.size() - 1) + " more");
        return List.of(
                lacksIssuer
                        ? missing + ", and the chain has " + others + " instead. Use the CA's current chain."
                        : "the chain has " + others + ", to which no signature leads. Use the CA's current chain.");
    }

    private List<X509Certificate> unrelated() {
        List<X509Certificate> rest = new ArrayList<>(chain);
        rest.removeIf(leaf::equals);
        Deque<X509Certificate> reached = new ArrayDeque<>(List.of(leaf));
        while (!rest.isEmpty() && !reached.isEmpty()) {
            List<X509Certificate> issuers = issuers(reached.remove(), rest);
            rest.removeAll(issuers);
            reached.addAll(issuers);
        }
        return rest;
    }

    private static List<X509Certificate> issuers(X509Certificate subject, List<X509Certificate> candidates) {
        return candidates.stream()
                .filter(candidate -> isIssuer(candidate, subject))
                .toList();
    }

    private static boolean isIssuer(X509Certificate candidate, X509Certificate subject) {
        if (!candidate.getSubjectX500Principal().equals(subject.getIssuerX500Principal())) {
            return false;
        }
        byte[] own = keyId(candidate, SUBJECT_KEY_ID);
        byte[] wanted = keyId(subject, AUTHORITY_KEY_ID);
        return own == null || wanted == null || Arrays.equals(own, wanted);
    }

    private static byte @Nullable [] keyId(X509Certificate certificate, String identifier) {
        byte[] extension = certificate.getExtensionValue(identifier);
        if (extension == null) {
            return null;
        }
        try {
            DerValue value = DerValue.ofExtension(extension);
            if (identifier.equals(SUBJECT_KEY_ID)) {
                return value.content();
            }
            List<DerValue> fields = value.elements();
            return !fields.isEmpty() && fields.getFirst().tag() == KEY_ID_TAG
                    ? fields.getFirst().content()
                    : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    private static String name(X500Principal principal) {
        String name = DistinguishedNames.format(principal);
        return name.length() > MAX_NAME_CHARS ? name.substring(0, MAX_NAME_CHARS) + "..." : name;
    }
}
