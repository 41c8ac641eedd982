package io.headgate.autoscale.forecast;

import java.util.Locale;

/**
 * The size that a {@link ForecastPolicy} proposes.
 *
 * @param size the current one for no change; otherwise the caller rounds it up to an allowed size
 */
public record ForecastProposal(double size, double expectedLoad) {
    /** Returns the reason as one sentence, without a full stop. */
    public String explanation() {
        return String.format(Locale.ROOT, "a load of %.2f is expected", expectedLoad);
    }
}
