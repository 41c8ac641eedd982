package io.headgate.pki;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The validity and the defects of the chain that a server or client presents, as far as they follow from the chain
 * itself. A defect is never a reason to reject a chain, because only its peers know which CAs they trust. Immutable.
 *
 * @param limiting the CAs on the path whose validity does not contain the leaf's
 * @param defects missing and unrelated certificates, each as a sentence with advice
 * @param names the host names and addresses of the leaf
 */
public record CertificateChain(
        CertificateValidity leaf, List<Authority> limiting, List<String> defects, List<String> names) {
    /** A CA on the path from the leaf. */
    public record Authority(String name, CertificateValidity validity) {}

    public CertificateChain {
        limiting = List.copyOf(limiting);
        defects = List.copyOf(defects);
        names = List.copyOf(names);
    }

    /** Inspects a chain that starts with its leaf. The others may be in any order. */
    public static CertificateChain of(List<X509Certificate> chain) {
        return new ChainInspector(chain, ChainInspector::systemRoots).inspect();
    }

    /** Returns the earliest expiry on the path. */
    public Instant end() {
        return firstToExpire().until();
    }

    /** Returns the time from which the certificate that expires first should have been replaced. */
    public Instant due() {
        Instant due = firstToExpire().due();
        return leaf.due().isBefore(due) ? leaf.due() : due;
    }

    /** Returns the CA that expires first, or null if no CA expires before the leaf. */
    public @Nullable Authority earliestAuthority() {
        return limiting.stream()
                .filter(authority -> authority.validity.until().isBefore(leaf.until()))
                .min(Comparator.comparing(authority -> authority.validity.until()))
                .orElse(null);
    }

    private CertificateValidity firstToExpire() {
        Authority earliest = earliestAuthority();
        return earliest == null ? leaf : earliest.validity;
    }

    /** Returns whether {@link #problem} is null at any time. */
    public boolean isSound() {
        return limiting.isEmpty() && defects.isEmpty();
    }

    /** Returns what is wrong at that time apart from the leaf's own validity, with advice; null if nothing is. */
    public @Nullable String problem(Instant now) {
        List<String> problems = new ArrayList<>();
        for (Authority authority : limiting) {
            String concern = concern(authority.validity, now);
            if (concern != null) {
                problems.add("its CA certificate " + authority.name + " " + concern
                        + ". Replace that, or remove it if clients trust that CA directly.");
            }
        }
        problems.addAll(defects);
        return problems.isEmpty() ? null : String.join(" Also, ", problems);
    }

    /** The text does not change from day to day, so that it is reported once. */
    private @Nullable String concern(CertificateValidity validity, Instant now) {
        if (now.isBefore(validity.from())) {
            return "is not valid until " + validity.from();
        }
        if (!validity.until().isBefore(leaf.until()) || now.isBefore(validity.due())) {
            return null;
        }
        return (now.isAfter(validity.until()) ? "expired at " : "expires at ") + validity.until();
    }
}
