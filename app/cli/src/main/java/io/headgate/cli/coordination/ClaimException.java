package io.headgate.cli.coordination;

import java.io.Serial;
import java.util.List;

/** Reports that a claim has no verdict, because its object is defective or exceeds a limit during the search. */
final class ClaimException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final transient List<String> lines;

    /** @param lines the first begins with the position in the file */
    ClaimException(List<String> lines) {
        super(lines.getFirst(), null, false, false);
        this.lines = List.copyOf(lines);
    }

    List<String> lines() {
        return lines;
    }
}
