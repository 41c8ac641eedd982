package io.headgate.failover.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.failover.CommandHost;
import io.headgate.failover.PostgresServerSpec;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PostgresIdentityTest {
    private static final PostgresNode EAST = new PostgresNode(
            "east", PostgresServerSpec.of("db-east", 5432, Path.of("/data"), Path.of("/bin"), CommandHost.here()));
    private static final PostgresIdentity EAST_SERVER = new PostgresIdentity("7", "100 /data 1 5432", "");
    private static final PostgresIdentity WEST_SERVER = new PostgresIdentity("7", "200 /data 2 5432", "");

    private static Optional<String> mismatch(Map<String, PostgresIdentity> answers, String... changes) {
        Map<String, String> facts = new HashMap<>(Map.of("Database system identifier", "7", "port", "5432"));
        for (int i = 0; i < changes.length; i += 2) {
            facts.put(changes[i], changes[i + 1]);
        }
        return PostgresIdentity.mismatch(EAST, new PostgresFiles(facts), answers);
    }

    @Test
    void theRightDirectoryPassesWhetherOrNotItsServerRuns() {
        assertThat(mismatch(Map.of("east", EAST_SERVER, "west", WEST_SERVER), "postmaster", EAST_SERVER.postmaster()))
                .isEmpty();
        assertThat(mismatch(Map.of("west", WEST_SERVER))).isEmpty();
        assertThat(mismatch(Map.of("west", WEST_SERVER), "Database system identifier", ""))
                .isEmpty();
    }

    @Test
    void anotherClusterIsRecognizedByTheOtherSite() {
        assertThat(mismatch(Map.of("west", WEST_SERVER), "Database system identifier", "8"))
                .get()
                .asString()
                .contains("another cluster");
    }

    @Test
    void runByThatLeadsToTheOtherSiteIsRecognized() {
        String west = WEST_SERVER.postmaster();

        assertThat(mismatch(Map.of("east", EAST_SERVER), "postmaster", west))
                .get()
                .asString()
                .contains("run-by");
        assertThat(mismatch(Map.of("west", WEST_SERVER), "postmaster", west))
                .get()
                .asString()
                .contains("server of west");
    }

    @Test
    void aStoppedCopyIsRecognizedByItsPortUnlessHeadgateFencedIt() {
        assertThat(mismatch(Map.of(), "port", "5433")).get().asString().contains("port 5433");
        assertThat(mismatch(Map.of(), "port", "5433", "signal", PostgresControl.FENCE_MARK))
                .isEmpty();
    }

    @Test
    void aDirectoryWithOtherFilesIsNotTakenForAnEmptyOne() {
        assertThat(mismatch(Map.of(), "Database system identifier", "", "foreign", "thesis.tex"))
                .isPresent();
    }
}
