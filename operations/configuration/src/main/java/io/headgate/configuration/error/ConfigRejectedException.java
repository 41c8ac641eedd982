package io.headgate.configuration.error;

import java.io.Serial;
import java.util.List;

/** A change of the shared configuration was refused: definitely not made, and why. */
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
