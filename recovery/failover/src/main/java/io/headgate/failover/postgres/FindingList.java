package io.headgate.failover.postgres;

import io.headgate.failover.ReplicationStatus;
import io.headgate.failover.ReplicationStatus.Role;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/** Collects the findings about one data store. Confined to one thread. */
public final class FindingList {
    private static final int MOST_SHOWN = 5;

    private final String subject;
    private final List<ReadinessFinding> findings = new ArrayList<>();

    public FindingList(String subject) {
        this.subject = subject;
    }

    /** Adds a finding. {@code evidence} alternates between names and values. */
    public void add(String id, Severity severity, String message, String expected, String... evidence) {
        var seen = new LinkedHashMap<String, String>();
        for (int index = 0; index < evidence.length; index += 2) {
            seen.put(evidence[index], evidence[index + 1]);
        }
        findings.add(new ReadinessFinding(id, severity, subject, message, expected, seen));
    }

    /** Adds one finding that lists the first few {@code items} after {@code heading}, unless there are none. */
    public void list(String id, Severity severity, String heading, List<String> items, String expected) {
        if (!items.isEmpty()) {
            String shown = String.join(", ", items.subList(0, Math.min(items.size(), MOST_SHOWN)));
            String more = items.size() > MOST_SHOWN ? " and " + (items.size() - MOST_SHOWN) + " more" : "";
            add(id, severity, heading + ": " + shown + more, expected, "count", String.valueOf(items.size()));
        }
    }

    /** Adds a critical finding unless a server is a standby that can be promoted, or the primary already. */
    public void requireRunning(ReplicationStatus target) {
        if (target.role() != Role.STANDBY && target.role() != Role.PRIMARY) {
            add(
                    "cannot-promote",
                    Severity.CRITICAL,
                    "only a running standby can be promoted: " + target.said(),
                    "start the standby at " + target.site() + ", and check that this machine can reach it");
        }
    }

    public List<ReadinessFinding> toList() {
        return List.copyOf(findings);
    }
}
