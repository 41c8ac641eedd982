package io.headgate.fleet.sealed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.sealed.EntryStorage.Entry;
import io.headgate.fleet.sealed.EntryStorage.Writer;
import io.headgate.fleet.secrets.Secret;
import io.headgate.telemetry.EventLog;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectoryStorageTest {
    private static final Entry ONE = new Entry("{\"n\":1}", new Secret("first key\n"));
    private static final Entry TWO = new Entry("{\"n\":2}", null);

    @TempDir
    Path data;

    private final EventLog events = new EventLog(InstantSource.system());
    private final List<DirectoryStorage> opened = new ArrayList<>();

    @AfterEach
    void close() {
        opened.forEach(DirectoryStorage::close);
    }

    private DirectoryStorage start(RecordedEntries seen) throws IOException {
        var storage = new DirectoryStorage(
                EntryNamespace.CERTIFICATES, data.resolve("certificates"), events, new TaskSupervisor());
        opened.add(storage);
        storage.start(seen);
        return storage;
    }

    private void save(Map<String, Entry> written, Set<String> deleted) throws IOException {
        try (DirectoryStorage storage = start(new RecordedEntries())) {
            storage.lead().orElseThrow().write(written, deleted);
        }
    }

    private List<Path> files(String prefix) throws IOException {
        try (Stream<Path> all = Files.list(data.resolve("certificates"))) {
            return all.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void entriesWithAnyKeySurviveARestartInPrivateFiles() throws IOException {
        Map<String, Entry> entries = new HashMap<>();
        for (String key : List.of("c/*.example.com", "c/_.example.com", "A", "a", "../out", "lock", "x".repeat(400))) {
            entries.put(key, new Entry("\"" + key + "\"", ONE.secret()));
        }
        save(Map.of("gone", TWO), Set.of());
        save(entries, Set.of("gone", "never there"));

        var seen = new RecordedEntries();
        start(seen);

        assertThat(seen.entries).isEqualTo(entries);
        assertThat(data.toFile().list()).containsExactly("certificates");
        assertThat(Files.getPosixFilePermissions(data.resolve("certificates")))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        for (Path file : files("")) {
            assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }

    @ParameterizedTest
    @CsvSource({"first, fyrst", "(?s).{20}$, ''", "(?s).*, ''", "(?s).*, null", "(?s).*, {}"})
    void aDamagedFileIsMovedAsideAndTheOthersAreRead(String pattern, String replacement) throws IOException {
        save(Map.of("one", ONE, "two", TWO), Set.of());
        Path file = files("one").getFirst();
        String damaged = Files.readString(file).replaceFirst(pattern, replacement);
        Files.writeString(file, damaged);

        var seen = new RecordedEntries();
        DirectoryStorage storage = start(seen);

        assertThat(seen.entries).isEqualTo(Map.of("two", TWO));
        assertThat(storage.problem()).as("the directory works without the file").isEmpty();
        assertThat(events.since(0)).singleElement().asString().contains(file + " is damaged");
        assertThat(file).doesNotExist();
        assertThat(files("one").getFirst()).hasContent(damaged);
    }

    @Test
    void aLockFileThatCannotBeOpenedIsAProblemUntilItCan() throws IOException {
        DirectoryStorage storage = start(new RecordedEntries());
        Path lock = Files.createDirectory(data.resolve("certificates/lock"));

        assertThatIOException().isThrownBy(storage::lead);
        assertThatIOException().isThrownBy(storage::lead);
        assertThat(storage.problem().orElseThrow()).contains("cannot write to");
        assertThat(events.since(0)).hasSize(1);

        Files.delete(lock);
        assertThat(storage.lead()).isPresent();
        assertThat(storage.problem()).isEmpty();
    }

    @Test
    void aFileOfANewerReleaseIsNeverOverwritten() throws IOException {
        save(Map.of("one", ONE), Set.of());
        Path file = Files.writeString(files("one").getFirst(), "{\"format\":2}");

        DirectoryStorage storage = start(new RecordedEntries());
        assertThat(storage.problem().orElseThrow()).contains("newer release");
        assertThat(file).exists();

        storage.lead().orElseThrow().write(Map.of("one", TWO), Set.of());
        assertThat(files("one").getLast()).hasContent("{\"format\":2}");
    }

    @Test
    void theNextWriterHasSeenEveryWriteOfThePreviousOne() throws IOException {
        DirectoryStorage old = start(new RecordedEntries());
        Writer first = old.lead().orElseThrow();
        first.write(Map.of("gone", TWO), Set.of());
        var seen = new RecordedEntries();
        DirectoryStorage next = start(seen);
        assertThat(next.lead()).isEmpty();

        first.write(Map.of("one", ONE), Set.of("gone"));
        old.resign();

        assertThat(next.lead()).isPresent();
        assertThat(seen.entries).isEqualTo(Map.of("one", ONE));
        assertThat(old.lead()).isEmpty();
        assertThatIOException().isThrownBy(() -> first.write(Map.of("one", TWO), Set.of()));
    }

    @Test
    void takingTheLeadReadsTheDirectoryOnlyAfterAnUnfinishedWrite() throws IOException {
        var seen = new RecordedEntries();
        DirectoryStorage storage = start(seen);
        storage.lead().orElseThrow().write(Map.of("one", ONE), Set.of());
        storage.resign();
        Path directory = data.resolve("certificates");
        new EntryFiles(directory, events).change(Map.of("uncounted", TWO), Set.of());

        assertThat(storage.lead()).isPresent();
        assertThat(seen.entries).containsOnlyKeys("one");
        storage.resign();

        Files.createFile(directory.resolve("writing"));
        assertThat(storage.lead()).isPresent();
        assertThat(seen.entries).containsOnlyKeys("one", "uncounted");
    }

    @Test
    void aProcessNoticesTheChangesOfAnotherWithoutLeading() throws Exception {
        var seen = new RecordedEntries();
        start(seen);

        start(new RecordedEntries()).submit("requests/one", TWO.json());

        Await.until("the request arrives", () -> seen.entries.equals(Map.of("requests/one", TWO)));
    }
}
