package io.headgate.configuration.error;

import java.io.Serial;
import java.util.List;

/**
 * Thrown when a change to the shared configuration is rejected, with the reasons. The change was definitely not made.
 */
public final class ConfigRejectedException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final List<String> reasons;

    /** @param reasons one sentence each */
    public ConfigRejectedException(List<String> reasons) {
        super(String.join("\n", reasons), null, false, false);
        this.reasons = List.copyOf(reasons);
    }

    /** One sentence each. */
    public List<String> reasons() {
        return reasons;
    }
}
