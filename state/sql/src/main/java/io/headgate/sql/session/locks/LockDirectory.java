package io.headgate.sql.session.locks;

import io.headgate.store.Store;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One session's access to the claims of all sessions. Confined to the session's thread. */
public interface LockDirectory {
    /** Publishes a claim in place of the session's earlier one, unless another session's claim blocks it. */
    boolean tryPublish(LockClaim claim);

    /** Publishes a claim that holds no more than the session's earlier one. An empty claim is removed. */
    void replace(LockClaim claim);

    List<LockClaim> claims();

    /** Returns whether the published claims are certainly still in place. */
    boolean isIntact();

    /** Removes all claims of the session. The directory can be used again. */
    void withdrawAll();

    /** Returns the source of directories for the sessions of an engine, whose locks are local if it has no store. */
    static Supplier<LockDirectory> factory(@Nullable Store store) {
        if (store != null) {
            return () -> new StoredLockDirectory(store);
        }
        var shared = new HashMap<AdvisoryKey, Map<LockDirectory, LockClaim>>();
        return () -> new LocalLockDirectory(shared);
    }
}
