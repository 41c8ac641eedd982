package io.headgate.failover.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.failover.postgres.PostgresConnection.Row;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Starts from a pair of PostgreSQL 18 servers that synchronize a logical slot, and breaks one thing at a time. */
class PostgresSlotFindingsTest {
    private final Map<String, @Nullable String> slot =
            new LinkedHashMap<>(Map.of("name", "changes", "type", "logical", "active", "t", "failover", "t"));
    private final Map<String, @Nullable String> copy = new LinkedHashMap<>(
            Map.of("name", "changes", "type", "logical", "failover", "t", "synced", "t", "kept", "4096"));
    private final Map<String, String> east = new TreeMap<>(Map.of("synchronized_standby_slots", "north, west"));
    private final Map<String, String> west = new TreeMap<>(Map.of(
            "sync_replication_slots", "on",
            "hot_standby_feedback", "on",
            "wal_level", "logical",
            "primary_slot_name", "west",
            "primary_conninfo", "host=db-east dbname=postgres"));

    private static PostgresFacts facts(String site, Map<String, String> settings, Map<String, @Nullable String> slot) {
        return new PostgresFacts(
                site,
                new Row(Map.of("version", "180000", "standby", site.equals("west") ? "t" : "f")),
                settings,
                slot.isEmpty() ? List.of() : List.of(new Row(slot)),
                List.of(),
                List.of(),
                new PostgresFacts.Access(site, List.of(), List.of(), List.of()),
                List.of(),
                List.of(),
                new TreeMap<>(),
                0,
                0,
                -1,
                List.of());
    }

    private List<ReadinessFinding> findings() {
        var findings = new FindingList("stores.orders");
        new PostgresSlotFindings(findings, facts("east", east, slot), facts("west", west, copy)).check();
        return findings.toList();
    }

    private void assertLost(Severity severity, String advice) {
        assertThat(findings()).anySatisfy(finding -> {
            assertThat(finding.id()).isEqualTo("logical-slot-lost");
            assertThat(finding.severity()).isEqualTo(severity);
            assertThat(finding.expected()).contains(advice);
        });
    }

    @Test
    void aSynchronizedSlotHasNoFinding() {
        assertThat(findings()).isEmpty();
        west.put("primary_conninfo", "postgresql://copier@db-east/postgres?sslmode=require");
        assertThat(findings()).isEmpty();
    }

    @Test
    void eachMissingSettingOfTheStandbyIsNamed() {
        for (String name : List.copyOf(west.keySet())) {
            String before = west.put(name, "");
            assertLost(Severity.CRITICAL, name);
            west.put(name, String.valueOf(before));
        }
    }

    @Test
    void theSlotMustBeAFailoverSlot() {
        slot.put("failover", "f");
        assertLost(Severity.CRITICAL, "failover = true");
    }

    @Test
    void theStandbysCopyMustBeValidSyncedAndPersistent() {
        copy.put("invalidation", "wal_removed");
        assertLost(Severity.CRITICAL, "max_slot_wal_keep_size");
        copy.put("synced", "f");
        assertLost(Severity.CRITICAL, "pg_drop_replication_slot('changes')");
        copy.put("temporary", "t");
        assertLost(Severity.CRITICAL, "temporary = false");
        copy.clear();
        assertLost(Severity.CRITICAL, "synced = true");
    }

    @Test
    void consumersMustWaitForTheStandbyButNotForSlotsThatItLacks() {
        east.put("synchronized_standby_slots", "north");
        assertLost(Severity.WARNING, "west to synchronized_standby_slots at east");
        west.put("synchronized_standby_slots", "west");
        assertLost(Severity.WARNING, "remove those slots from synchronized_standby_slots at west");
    }
}
