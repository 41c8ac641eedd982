package io.headgate.store;

/** Gives a simulated store the package-private reads that {@link MemberStore} uses. */
public final class KeyspaceReads {
    private KeyspaceReads() {}

    /** Implements {@link Store#modRevisionAt}. */
    public static long modRevision(KeyspaceView view, Bytes key, long revision) {
        return view.modRevision(key, revision);
    }
}
