package io.headgate.pages;

import java.io.Serial;

/** Thrown when a page cannot be read, or differs from what was written. */
public final class DamagedPageException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final int page;
    private final String problem;

    DamagedPageException(int page, String problem) {
        super("page " + page + " (offset " + (long) page * PageExtent.PAGE_BYTES + "): " + problem);
        this.page = page;
        this.problem = problem;
    }

    PageVerifier.Problem toProblem() {
        return new PageVerifier.Problem(page, problem);
    }
}
