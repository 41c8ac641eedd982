package io.headgate.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.sealed.EntryNamespace;
import io.headgate.fleet.sealed.EntryStorage.Entry;
import io.headgate.fleet.sealed.EntryStorage.Writer;
import io.headgate.fleet.sealed.FleetStorage;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.fleet.secrets.Secret;
import io.headgate.member.StoreConnectionSettings;
import io.headgate.member.StoreEndpoint;
import io.headgate.server.testing.ServedEtcd;
import io.headgate.telemetry.EventLog;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Managed certificates in a real etcd, which has smaller transactions and a client that reconnects by itself. */
@Tag("system-store")
@Tag("exhaustive")
class EtcdCertificateStorageTest {
    @TempDir
    Path directory;

    private FleetStorage start(String name, ServedEtcd etcd, Map<String, Entry> seen) throws IOException {
        var address = new StoreConnectionSettings(
                List.of(StoreEndpoint.parse(etcd.endpoint()).orElseThrow()), /* tls= */ null);
        SealingKeys keys = SealingKeys.read(directory.resolve("keys"));
        var storage = new FleetStorage(
                EntryNamespace.CERTIFICATES,
                name,
                new TaskSupervisor(),
                address,
                directory.resolve(name),
                () -> keys,
                new EventLog(InstantSource.system()));
        storage.start((written, deleted) -> {
            seen.putAll(written);
            deleted.forEach(seen::remove);
        });
        return storage;
    }

    private static Writer lead(FleetStorage storage) throws Exception {
        Await.until(() -> "the node leads: " + storage.problem(), () -> {
            try {
                return storage.lead().isPresent();
            } catch (IOException _) {
                return false;
            }
        });
        return storage.lead().orElseThrow();
    }

    @Test
    void aNodeRefillsAnEtcdThatHasLostItsData() throws Exception {
        SealingKeys.append(directory.resolve("keys"));
        Map<String, Entry> entries = new HashMap<>();
        for (int index = 0; index < 600; index++) {
            entries.put("certificates/" + index, new Entry("c".repeat(4_000), new Secret("key " + index)));
        }
        Map<String, Entry> seenByFirst = new ConcurrentHashMap<>();
        Map<String, Entry> seenBySecond = new ConcurrentHashMap<>();
        try (ServedEtcd etcd = ServedEtcd.in(directory);
                FleetStorage first = start("first", etcd, seenByFirst)) {
            Writer writer = lead(first);
            writer.write(entries, Set.of());

            etcd.process().kill();
            Files.move(directory.resolve("etcd"), directory.resolve("lost"));
            etcd.process().start();

            try (FleetStorage second = start("second", etcd, seenBySecond)) {
                Await.until(() -> "the entries are back: " + first.problem(), () -> seenBySecond.equals(entries));
                assertThatIOException().isThrownBy(writer::check);
                assertThat(seenByFirst).isEqualTo(entries);

                Writer next = lead(second);
                long version = next.write(Map.of(), Set.of("certificates/0"));
                Await.until("all acknowledge", () -> next.nodesBehind(version).isEmpty());
                Await.until("the deletion arrives", () -> !seenByFirst.containsKey("certificates/0"));
            }
        }
    }
}
