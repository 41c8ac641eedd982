package io.headgate.coordination;

import java.util.Set;

/** The one outcome of specifications that promise nothing but their answers: these do not contradict one another. */
public enum TrivialOutcome {
    EXPLAINED;

    /** Why a specification is free by construction. */
    static final String BY_OWN_VIEW =
            "an answer depends on nothing but what its process knew, and that does not change";

    static Set<TrivialOutcome> when(boolean holds) {
        return holds ? Set.of(EXPLAINED) : Set.of();
    }
}
