package io.headgate.balance;

import org.jspecify.annotations.Nullable;

/**
 * Ties traffic to a data store, so that it goes only to endpoints at the site of that store's writer.
 *
 * @param elsewhere the behaviour of a node that is not at the writer's site
 */
public record WriterTie(String dataStore, Elsewhere elsewhere) {
    /** The writer's site between a fence and the next promotion. */
    public static final String NO_WRITER = "";

    /** The handling of traffic that arrives at another site than the writer's. */
    public enum Elsewhere {
        FORWARD,
        REJECT
    }

    /** The result of {@link #decide}. */
    public enum Decision {
        /** The traffic goes to an endpoint at the writer's site. */
        SEND,
        NO_WRITER,
        WRITER_ELSEWHERE
    }

    /** Returns the tie of a route's traffic to a pool, or null if neither is tied. It rejects if either rejects. */
    public static @Nullable WriterTie combine(@Nullable WriterTie ofRoute, @Nullable WriterTie ofPool) {
        return ofRoute == null || (ofPool != null && ofPool.rejects()) ? ofPool : ofRoute;
    }

    public boolean rejects() {
        return elsewhere == Elsewhere.REJECT;
    }

    /**
     * Decides whether a node at {@code ownSite} sends the traffic or rejects it.
     *
     * @param writerSite a site, or {@link #NO_WRITER}
     */
    public Decision decide(String writerSite, String ownSite) {
        if (writerSite.equals(NO_WRITER)) {
            return Decision.NO_WRITER;
        }
        return rejects() && !writerSite.equals(ownSite) ? Decision.WRITER_ELSEWHERE : Decision.SEND;
    }
}
