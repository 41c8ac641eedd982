package io.headgate.failover;

import java.util.Locale;

/**
 * The operations of a {@link DataStoreSpec.Commands} data store, each of which is implemented by a user-defined
 * command.
 *
 * <p>A command is told what to do by variables: {@code HEADGATE_STORE} is the data store's name, {@code
 * HEADGATE_ACTION} the {@link #word}, {@code HEADGATE_SITE} the site; the others stand with each action. It answers by
 * lines {@code name=value} on its output, of which {@code position} and {@code said} are for every action, and by its
 * exit code: 0 for done. {@code was-done=true} says that there was nothing to do. An action without a command is
 * refused, unless said otherwise.
 */
public enum StoreCommandAction {
    /**
     * Answers {@code role}, a word of {@link ReplicationStatus.Role}, and may answer {@code lag-bytes}, {@code
     * lag-seconds}.
     */
    STANDING,
    /**
     * Is told {@code HEADGATE_TO}. Answers {@code critical=ID message}, {@code warning=...} and {@code note=...}, a
     * line for each finding. Without a command there is nothing to find but what {@link #STANDING} says.
     */
    FINDINGS,
    /** Is told {@code HEADGATE_EPOCH}. */
    FENCE,
    /** Is told {@code HEADGATE_EPOCH}. */
    UNFENCE,
    /** Is told {@code HEADGATE_POSITION} and {@code HEADGATE_SECONDS}, its patience. */
    AWAIT,
    /** Is told {@code HEADGATE_EPOCH}. */
    PROMOTE,
    /** Is told {@code HEADGATE_POSITION}. Answers {@code writes=false} if a site has taken none since then. */
    WRITES,
    /** Is told {@code HEADGATE_PRIMARY}, the site to follow. */
    REJOIN,
    /** Answers {@code bytes} and may answer {@code seconds}. */
    ESTIMATE,
    /**
     * Is told {@code HEADGATE_FOLDER}, which is empty and its own, {@code HEADGATE_ADDRESS} and {@code HEADGATE_PORT}.
     * Runs in the copy's network namespace. Answers {@code address=HOST:PORT} when clients can connect, and goes on
     * until its input ends, which is when it has to end the copy.
     */
    FORK;

    /** As plans and commands have it: {@code fence}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
