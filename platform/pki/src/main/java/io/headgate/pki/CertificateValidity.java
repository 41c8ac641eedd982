package io.headgate.pki;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The validity period of a certificate, and the time from which to warn of its expiry. Immutable.
 *
 * @param from its first moment
 * @param until its last one
 */
public record CertificateValidity(Instant from, Instant until) {
    /** Time enough for who renews by hand. */
    private static final Duration AHEAD = Duration.ofDays(30);

    /**
     * What lives for days is renewed by a program, when two thirds of its life are over: sooner there is nothing to say
     * of it.
     */
    private static final int PART_OF_LIFE = 3;

    /** That of a certificate. */
    public static CertificateValidity of(X509Certificate certificate) {
        return new CertificateValidity(
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    /** Returns whether the period has begun and not yet ended. */
    public boolean contains(Instant now) {
        return !now.isBefore(from) && now.isBefore(until);
    }

    /** From when on it should have been renewed: 30 days before its end, later if it lives for less than 90. */
    public Instant due() {
        // Not by dividedBy, which makes a BigDecimal: the first one costs a start 50 ms.
        Duration part = Duration.ofSeconds(Duration.between(from, until).toSeconds() / PART_OF_LIFE);
        return until.minus(part.compareTo(AHEAD) < 0 ? part : AHEAD);
    }

    /** Returns the middle of the period, from which the renewal of an enrolled machine's certificate is overdue. */
    public Instant halfway() {
        return from.plusSeconds(Duration.between(from, until).toSeconds() / 2);
    }

    /**
     * Returns a warning for this moment, such as {@code expires in 12 days, at ...}, or null.
     */
    public @Nullable String concern(Instant now) {
        if (now.isAfter(until)) {
            return "expired at " + until;
        }
        if (now.isBefore(from)) {
            return "is not valid until " + from;
        }
        return now.isBefore(due()) ? null : "expires in " + left(Duration.between(now, until)) + ", at " + until;
    }

    private static String left(Duration left) {
        return left.toDays() > 1 ? left.toDays() + " days" : Math.max(1, left.toHours()) + " h";
    }
}
