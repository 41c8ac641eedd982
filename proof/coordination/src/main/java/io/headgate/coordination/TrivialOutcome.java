package io.headgate.coordination;

import java.util.Set;

/**
 * The only outcome of specifications that guarantee nothing except that their responses are consistent with one
 * another.
 */
public enum TrivialOutcome {
    EXPLAINED;

    /** Why a specification is free by construction. */
    static final String BY_OWN_VIEW = "a result depends only on what its process knew at the time";

    static Set<TrivialOutcome> when(boolean holds) {
        return holds ? Set.of(EXPLAINED) : Set.of();
    }
}
