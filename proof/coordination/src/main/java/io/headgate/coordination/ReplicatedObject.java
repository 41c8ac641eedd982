package io.headgate.coordination;

import java.io.Serial;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A design in which every process has a replica of the state. A process decides a request once, on its own replica. The
 * resulting update is then applied to every replica, after all updates that its origin had applied before.
 *
 * <p>All methods are deterministic, and any that evaluates the design may throw {@link EvaluationFailure}.
 *
 * @param <S> the state: immutable, with {@code equals}
 */
public interface ReplicatedObject<S> {
    /** The most requests that a search supports. */
    int MOST_REQUESTS = HistoryCanonicalizer.MOST_OPERATIONS;

    /** The order in which replicas apply concurrent updates. */
    enum MergeOrder {
        /** Each replica applies them as they arrive, and all must reach the same state. */
        COMMUTATIVE,
        /** All replicas sort them in the same way, and replay them. Any order that respects causality can occur. */
        TIMESTAMP,
        /** Each replica applies them as they arrive, and replicas may differ for ever. */
        ARRIVAL
    }

    /** An operation with its arguments. Its {@code toString} is shown to users. */
    interface Request<S> {
        /** Returns the name of the operation. */
        String action();

        /** Returns whether its update can change a state. */
        boolean changes();

        /** Returns whether it uses the serial number that {@link #issue} gets. */
        boolean takesSerial();

        /**
         * Decides the request at its origin.
         *
         * @param serial counts, from 1, the requests of this process that take a serial number; 0 for other requests
         * @return null if the guard rejects the request
         */
        @Nullable
        Update<S> issue(S state, int process, int serial);
    }

    /** An accepted request, with everything that was decided at its origin. */
    interface Update<S> {
        /** Returns the response to the client, if the operation has one. */
        Optional<Object> result();

        /** Returns the state of a replica after this update. */
        S apply(S state);
    }

    /** Reports that the design is undefined in a state, for example because it reads a missing map key. */
    final class EvaluationFailure extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;

        private final String problem;

        /** @param problem names the place in the design, the state and the operation */
        public EvaluationFailure(String problem) {
            super(problem, null, false, false);
            this.problem = problem;
        }

        String problem() {
            return problem;
        }
    }

    /** Reports that a state is too large to evaluate, although the design may be correct. */
    final class StateTooLarge extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;

        public StateTooLarge() {
            super(null, null, false, false);
        }
    }

    /** Returns every operation with every combination of arguments; at most {@link #MOST_REQUESTS}. */
    List<Request<S>> requests();

    S initial();

    MergeOrder merge();

    /** Returns whether no request depends on its process or its serial number. */
    boolean isAlikeForAll();

    /** Returns the number of elements by which a state is larger than the initial one. */
    int growth(S state);

    /**
     * Runs a request on the way to a possible start state. This does not count as having searched the state.
     *
     * @return empty if the guard rejects the request, an evaluation fails or an invariant breaks
     * @throws StateTooLarge if an evaluation exceeds a limit
     */
    Optional<S> scout(S state, Request<S> request, int process, int serial);

    /**
     * Returns the name of an invariant that the state breaks.
     *
     * @param history that has led to the state
     */
    Optional<String> brokenInvariant(S state, CausalHistory<?> history);
}
