package io.headgate.member;

import io.headgate.etcd.SharedEtcdClient;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.pki.FileReloader;
import io.headgate.store.Store;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node's one client of the key-value store, which all its features share. Thread-safe. */
public final class SharedStoreClient implements StoreAddress, AutoCloseable {
    private final StoreConnectionSettings settings;

    /** Created at the first use, so that a node starts even if its TLS files are unusable. Guarded by {@code this}. */
    private @Nullable SharedEtcdClient client;

    private @Nullable FileReloader<StoreConnectionSettings> members;
    private boolean isClosed;

    public SharedStoreClient(StoreConnectionSettings settings) {
        this.settings = settings;
    }

    @Override
    public Store connect(Duration timeout) throws IOException {
        return client().open(timeout);
    }

    synchronized SharedEtcdClient client() throws IOException {
        if (isClosed) {
            throw new IOException("the node is stopping");
        }
        if (client == null) {
            var made = new SharedEtcdClient(settings.current().urls(), settings.effectiveTls(), settings.login());
            client = made;
            members = settings.followsMembers() ? settings.follow(now -> made.useMembers(now.urls())) : null;
        }
        return client;
    }

    @Override
    public @Nullable String leaderless() {
        return settings.leaderless();
    }

    @Override
    public List<Duration> memberClocks(Duration timeout) {
        return settings.memberClocks(timeout);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (members != null) {
            members.close();
        }
        if (client != null) {
            client.close();
        }
    }

    @Override
    public synchronized String toString() {
        return (members == null ? settings : members.get()).toString();
    }
}
