package io.headgate.server.node;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.sealed.EntryNamespace;
import io.headgate.fleet.sealed.EntryStorage.Entry;
import io.headgate.fleet.sealed.FleetStorage;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.fleet.secrets.Secret;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import io.headgate.telemetry.EventLog;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The key storage of a node that has stored a zone's keys, and then restarts with a store that is cut off. */
final class IsolatedZoneKeys {
    private static final String ZONE = "keys/example.test.";
    private static final Entry FIRST = new Entry("1", new Secret("first"));

    private final Map<String, Entry> seen = new ConcurrentHashMap<>();
    private final Path directory;
    private final SealingKeys keys;

    IsolatedZoneKeys(Path directory) throws Exception {
        this.directory = directory;
        SealingKeys.append(directory.resolve("keys"));
        keys = SealingKeys.read(directory.resolve("keys"));
        try (var member = new EphemeralMember();
                var store = new MemberStore(member, Await.LIMIT);
                var storage = start(store)) {
            boolean _ = storage.replace(ZONE, /* expectedJson= */ null, FIRST);
        }
    }

    /** Returns whether the node has the private keys that it had. */
    boolean areAvailable(Store cutOff) {
        start(cutOff).close();
        return FIRST.equals(seen.get(ZONE));
    }

    boolean canChange(Store cutOff) {
        try (var storage = start(cutOff)) {
            return storage.replace(ZONE, FIRST.json(), new Entry("2", new Secret("second")));
        } catch (IOException _) {
            return false;
        }
    }

    private FleetStorage start(Store store) {
        seen.clear();
        var storage = new FleetStorage(
                EntryNamespace.DNSSEC,
                "alone",
                new TaskSupervisor(),
                _ -> store,
                directory.resolve("copy"),
                () -> keys,
                new EventLog(InstantSource.system()));
        storage.start((written, _) -> seen.putAll(written));
        return storage;
    }
}
