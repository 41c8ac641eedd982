package io.headgate.failover.stores;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.headgate.failover.CopyPlacement;
import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreCopy;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.ReplicationPosition;
import io.headgate.failover.ReplicationStatus.Role;
import io.headgate.failover.StoreCommandAction;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.writer.WriterRecord;
import io.headgate.writer.WriterRepository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a data store driven by real commands that maintain a file at each site. */
@Tag("slow")
class CommandDataStoreTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Each site has a file with its role. */
    private static final String SCRIPT = """
            cd "$0" || exit 1
            case $HEADGATE_ACTION in
              standing) echo "role=$(cat "$HEADGATE_SITE")"; echo 'lag-seconds=3' ;;
              findings) echo 'note=small it is small'; echo "critical=far $HEADGATE_TO is far away" ;;
              fence) [ "$(cat "$HEADGATE_SITE")" = primary ] || echo was-done=true
                     echo fenced > "$HEADGATE_SITE"; echo "position=$HEADGATE_EPOCH; rm -rf *" ;;
              await) echo "said=$HEADGATE_POSITION" ;;
              promote) echo primary > "$HEADGATE_SITE" ;;
              rejoin) echo 'the disk is gone' >&2; exit 3 ;;
              fork) echo address=127.0.0.1:1; echo copy > "$HEADGATE_FOLDER/data"; cat; touch ended ;;
            esac
            """;

    private final EphemeralMember member = new EphemeralMember();

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void end() {
        member.close();
    }

    private DataStore open(Map<StoreCommandAction, List<String>> more) throws IOException {
        Files.writeString(folder.resolve("east"), "primary");
        Files.writeString(folder.resolve("west"), "standby");
        List<String> words = List.of("sh", "-c", SCRIPT, folder.toString());
        var commands = new EnumMap<StoreCommandAction, List<String>>(StoreCommandAction.class);
        for (StoreCommandAction action : StoreCommandAction.values()) {
            commands.put(action, words);
        }
        commands.remove(StoreCommandAction.WRITES);
        commands.putAll(more);
        var spec = new DataStoreSpec.Commands(
                List.of("east", "west"), commands, Map.of(StoreCommandAction.REJOIN, Duration.ofMillis(200)), false);
        return DataStores.open("files", spec, new MemberStore(member, PATIENCE));
    }

    @Test
    void commandsFailOverAndValuesStayValues() throws IOException {
        DataStore store = open(Map.of());
        assertThat(store.standing("east").role()).isEqualTo(Role.PRIMARY);
        assertThat(store.findings("east", "west"))
                .extracting(ReadinessFinding::id, ReadinessFinding::message)
                .containsExactly(tuple("far", "west is far away"), tuple("small", "it is small"));
        ReplicationPosition last = requireNonNull(store.fence("east", 4).position());
        assertThat(last).isEqualTo(new ReplicationPosition("4; rm -rf *"));
        assertThat(store.await("west", last, PATIENCE).said()).isEqualTo("4; rm -rf *");
        store.promote("west", 4);
        assertThat(store.standing("west").role()).isEqualTo(Role.PRIMARY);
        assertThat(store.hasTakenWrites("west", last)).as("as nobody knows").isTrue();
        assertThatThrownBy(() -> store.promote("east", 3))
                .hasMessageContaining("epoch 3 has been superseded by a later run (expected: 4 or newer)");
        assertThat(store.standing("east").role()).isEqualTo(Role.FENCED);
    }

    @Test
    void trafficFollowsOnlyASiteThatAcceptsWrites() throws IOException {
        var records = new WriterRepository(new MemberStore(member, PATIENCE));
        List<String> failing = List.of("false");
        DataStore broken = open(Map.of(StoreCommandAction.PROMOTE, failing, StoreCommandAction.UNFENCE, failing));

        assertThatThrownBy(() -> broken.promote("west", 2)).hasMessageContaining("exit code 1");
        assertThat(records.all()).containsValue(new WriterRecord(0, 2, null));

        assertThatThrownBy(() -> broken.unfence("east", 4)).hasMessageContaining("exit code 1");
        assertThat(records.all()).as("east was never fenced").containsValue(new WriterRecord(0, 4, "east"));

        open(Map.of()).promote("west", 6);
        assertThat(records.all()).containsValue(new WriterRecord(0, 6, "west"));
    }

    @Test
    void aCommandThatFailsOrHangsIsNamedWithWhatItSaid() throws IOException {
        assertThatThrownBy(() -> open(Map.of()).rejoin("east", "west"))
                .hasMessage("files: rejoin east failed with exit code 3: the disk is gone");
        List<String> hanging = List.of("sh", "-c", "echo waiting >&2; sleep 1000");
        assertThatThrownBy(
                        () -> open(Map.of(StoreCommandAction.REJOIN, hanging)).rejoin("east", "west"))
                .hasMessageContaining("files: rejoin east timed out after")
                .hasMessageContaining("waiting");
        assertThatThrownBy(() -> open(Map.of(StoreCommandAction.REJOIN, List.of("/no/program")))
                        .rejoin("east", "west"))
                .hasMessageContaining("could not be started: ");
        List<String> failing = List.of("sh", "-c", "echo 'no license' >&2; exit 1");
        assertThatThrownBy(() -> open(Map.of(StoreCommandAction.FORK, failing))
                        .fork("west", CopyPlacement.onLoopback(folder.resolve("copies")), _ -> {}))
                .hasMessage("files: fork west exited before it was ready: no license");
        assertThat(folder.resolve("copies")).isEmptyDirectory();
    }

    @Test
    void aCopyEndsWhenItsInputDoes() throws IOException {
        DataStore store = open(Map.of());
        Path copies = folder.resolve("copies");
        try (DataStoreCopy fork = store.fork("west", CopyPlacement.onLoopback(copies), _ -> {})) {
            assertThat(fork.address()).isEqualTo("127.0.0.1:1");
            assertThat(folder.resolve("ended")).doesNotExist();
        }
        assertThat(folder.resolve("ended")).exists();
        assertThat(copies).isEmptyDirectory();
    }
}
