package io.headgate.importer.output;

import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceException;
import java.math.BigDecimal;

/**
 * The requests that a source samples.
 *
 * @param percent 0..100, of the requests that their parent does not decide
 * @param followsParent whether the sampled flag of a client's {@code traceparent} decides
 */
public record TraceSampling(BigDecimal percent, boolean followsParent) {
    private static final BigDecimal HUNDRED = BigDecimal.valueOf(100);

    public static final TraceSampling ALL = new TraceSampling(HUNDRED, /* followsParent= */ false);
    public static final TraceSampling NONE = new TraceSampling(BigDecimal.ZERO, /* followsParent= */ false);

    public TraceSampling {
        percent = percent.max(BigDecimal.ZERO).min(HUNDRED).stripTrailingZeros();
    }

    /** Reads a ratio such as {@code 0.25}. As in OpenTelemetry's SDKs, one above 1 counts as 1. */
    public static TraceSampling ofRatio(String ratio, Ledger.Entry source) {
        return new TraceSampling(
                number(ratio, source, "a ratio, 0.0..1.0").multiply(HUNDRED), /* followsParent= */ false);
    }

    /** Reads a percentage without its sign. */
    public static TraceSampling ofPercent(String percent, Ledger.Entry source) {
        return new TraceSampling(number(percent, source, "a percentage, 0..100"), /* followsParent= */ false);
    }

    private static BigDecimal number(String text, Ledger.Entry source, String expected) {
        if (!text.matches("([0-9]{1,9}(\\.[0-9]{0,18})?|\\.[0-9]{1,18})([eE]-?[0-9]{1,2})?")) {
            throw new SourceException(source.at(), text + " (expected: " + expected + ")");
        }
        return new BigDecimal(text);
    }

    public TraceSampling followingParent() {
        return new TraceSampling(percent, /* followsParent= */ true);
    }

    /** Returns the sampling of the requests that another sampler has let through. */
    public TraceSampling after(TraceSampling first) {
        return new TraceSampling(percent.multiply(first.percent).movePointLeft(2), followsParent);
    }
}
