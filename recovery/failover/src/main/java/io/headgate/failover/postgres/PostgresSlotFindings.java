package io.headgate.failover.postgres;

import io.headgate.failover.postgres.PostgresConnection.Row;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reports replication slots that a failover would lose, or that retain WAL. No I/O.
 *
 * <p>The checks of logical slots follow "Logical Replication Failover" in PostgreSQL's manual: {@code failover = true}
 * on the primary only requests synchronization, and the standby's copy of the slot shows whether it works.
 */
record PostgresSlotFindings(FindingList findings, PostgresFacts from, PostgresFacts to) {
    private static final int SLOT_SYNC_VERSION = 170_000;

    /** A database in either form of a connection string. */
    private static final Pattern DATABASE = Pattern.compile("(?:^|[\\s?&])dbname\\s*=|^postgres(?:ql)?://[^/?]*/[^?]");

    void check() {
        List<Row> logical = from.slots().stream()
                .filter(slot -> slot.text("type").equals("logical") && !slot.is("temporary"))
                .toList();
        logical.forEach(this::checkSurvival);
        if (logical.stream().anyMatch(slot -> slot.is("failover"))) {
            checkSynchronizedStandbySlots();
        }
        checkRetention(from);
        checkRetention(to);
    }

    private Optional<Row> atStandby(String name) {
        return to.slots().stream()
                .filter(slot -> slot.text("name").equals(name))
                .findFirst();
    }

    private void checkSurvival(Row slot) {
        Optional<Row> copy = atStandby(slot.text("name"));
        List<String> missing = missingSettings();
        String settings = "set " + String.join(", ", missing) + " at " + to.site();
        if (from.server().number("version") < SLOT_SYNC_VERSION) {
            lost(
                    slot,
                    "PostgreSQL before 17 does not synchronize slots",
                    "upgrade to PostgreSQL 17 and set sync_replication_slots = on, or resynchronize"
                            + " the consumer after a failover");
        } else if (!slot.is("failover")) {
            lost(
                    slot,
                    "it is not a failover slot",
                    "set failover = true on the subscription or the slot"
                            + (missing.isEmpty() ? "" : ", and " + settings));
        } else if (!missing.isEmpty()) {
            // A copy that exists without these settings is stale, or is about to be invalidated.
            lost(slot, to.site() + " does not synchronize slots", settings);
        } else if (copy.isEmpty() || copy.orElseThrow().is("temporary")) {
            lost(
                    slot,
                    "its first synchronization has not finished",
                    "let a consumer advance the slot until pg_replication_slots at " + to.site()
                            + " shows synced = true and temporary = false");
        } else if (!copy.orElseThrow().is("synced")) {
            lost(
                    slot,
                    to.site() + " has an unrelated slot with that name",
                    "run " + drop(slot) + " at " + to.site() + ", so that sync_replication_slots can create it");
        } else if (!copy.orElseThrow().text("invalidation").isEmpty()) {
            lost(
                    slot,
                    "its copy is invalidated (" + copy.orElseThrow().text("invalidation") + ")",
                    "set hot_standby_feedback = on and raise max_slot_wal_keep_size at " + to.site());
        }
    }

    /** Returns the settings that slot synchronization requires and the standby lacks. */
    private List<String> missingSettings() {
        var missing = new ArrayList<String>();
        for (String name : List.of("sync_replication_slots", "hot_standby_feedback")) {
            if (!to.isOn(name)) {
                missing.add(name + " = on");
            }
        }
        if (!to.setting("wal_level").equals("logical")) {
            missing.add("wal_level = logical");
        }
        if (to.setting("primary_slot_name").isEmpty()) {
            missing.add("primary_slot_name = <a physical slot>");
        }
        if (to.settings().containsKey("primary_conninfo")
                && !DATABASE.matcher(to.setting("primary_conninfo")).find()) {
            missing.add("a dbname in primary_conninfo");
        }
        return missing;
    }

    private void lost(Row slot, String reason, String expected) {
        findings.add(
                "logical-slot-lost",
                Severity.CRITICAL,
                "the consumer of the logical slot " + slot.text("name") + " would lose changes in a failover to "
                        + to.site() + ": " + reason,
                expected,
                "active",
                slot.text("active"));
    }

    private void checkSynchronizedStandbySlots() {
        String physical = to.setting("primary_slot_name");
        if (!from.list("synchronized_standby_slots").contains(physical)) {
            findings.add(
                    "logical-slot-lost",
                    Severity.WARNING,
                    "consumers of logical slots can get ahead of " + to.site()
                            + ", and would then have changes that a disaster loses",
                    "add " + (physical.isEmpty() ? "the physical slot of " + to.site() : physical)
                            + " to synchronized_standby_slots at " + from.site());
        }
        findings.list(
                "logical-slot-lost",
                Severity.WARNING,
                "after a failover, logical replication would wait for slots that " + to.site() + " does not have",
                to.list("synchronized_standby_slots").stream()
                        .filter(name -> atStandby(name).isEmpty())
                        .toList(),
                "remove those slots from synchronized_standby_slots at " + to.site());
    }

    private void checkRetention(PostgresFacts at) {
        for (Row slot : at.slots()) {
            // A standby's synchronized slots are never active, and follow the primary's.
            if (slot.is("temporary") || (slot.is("synced") && at.server().is("standby"))) {
                continue;
            }
            if (slot.text("status").equals("lost") || !slot.text("invalidation").isEmpty()) {
                invalidated(at, slot);
            } else if (!slot.is("active") && slot.number("kept") > 0) {
                inactive(at, slot);
            }
        }
    }

    private void invalidated(PostgresFacts at, Row slot) {
        String setting = switch (slot.text("invalidation")) {
            case "idle_timeout" -> "raise idle_replication_slot_timeout";
            case "rows_removed" -> "set hot_standby_feedback = on";
            case "wal_level_insufficient" -> "set wal_level = logical";
            default -> "raise max_slot_wal_keep_size";
        };
        findings.add(
                "slot-lost",
                Severity.WARNING,
                "the slot " + slot.text("name") + " at " + at.site() + " is invalidated",
                "run " + drop(slot) + ", resynchronize the consumer, and " + setting);
    }

    private void inactive(PostgresFacts at, Row slot) {
        long kept = slot.number("kept");
        boolean isBounded = at.number("max_slot_wal_keep_size") >= 0;
        boolean isNearlyFull = !isBounded && at.freeBytes() >= 0 && kept > at.freeBytes() / 2;
        findings.add(
                "slot-unread",
                isNearlyFull ? Severity.CRITICAL : Severity.WARNING,
                "the inactive slot " + slot.text("name") + " at " + at.site() + " retains "
                        + PostgresRejoin.mebibytes(kept) + " of WAL" + (isBounded ? "" : ", without a limit"),
                "reconnect the consumer, or run " + drop(slot)
                        + (isBounded ? "" : "; max_slot_wal_keep_size sets a limit"),
                "free",
                at.freeBytes() < 0 ? "unknown" : PostgresRejoin.mebibytes(at.freeBytes()),
                "max_slot_wal_keep_size",
                at.setting("max_slot_wal_keep_size"));
    }

    private static String drop(Row slot) {
        return "SELECT pg_drop_replication_slot('" + slot.text("name") + "')";
    }
}
