package io.headgate.ratelimit.usage;

import io.headgate.store.Bytes;
import io.headgate.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Copies the usage counts of a stopped standalone node to a store that has none. Both use the same names. */
public final class UsageTransfer {
    private UsageTransfer() {}

    /**
     * Returns whether there were counts.
     *
     * @param next the node's directory once it uses the store, which gets the secret for its first requests
     */
    public static boolean copy(Path directory, Store store, Path next) throws IOException {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        var values = new DirectoryUsageStorage(directory).range("", String.valueOf(Character.MAX_VALUE));
        values.forEach((name, value) -> store.put(StoreUsageStorage.key(name), Bytes.wrap(value)));
        byte[] secret = values.get(UsageLog.SECRET);
        if (secret != null) {
            new DirectoryUsageStorage(next).put(UsageLog.SECRET, secret);
        }
        return !values.isEmpty();
    }
}
