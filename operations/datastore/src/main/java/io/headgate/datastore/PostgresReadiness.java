package io.headgate.datastore;

import io.headgate.view.Finding;
import io.headgate.view.Finding.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Asks both servers, and the store that keeps who writes, what a failover would meet. */
final class PostgresReadiness {
    private final String subject;
    private final StoreSpec.Postgres spec;
    private final Epochs epochs;
    private final List<Finding> findings = new ArrayList<>();

    PostgresReadiness(String name, StoreSpec.Postgres spec, Epochs epochs) {
        subject = "stores." + name;
        this.spec = spec;
        this.epochs = epochs;
    }

    List<Finding> findings(String from, String to) {
        PostgresFacts standby = facts(to);
        PostgresFacts primary = facts(from);
        if (standby != null && primary != null) {
            findings.addAll(PostgresFindings.of(subject, primary, standby, List.of()));
        }
        guards(from, to);
        findings.sort(Comparator.comparing(Finding::severity).reversed());
        return List.copyOf(findings);
    }

    private @Nullable PostgresFacts facts(String site) {
        try {
            return PostgresFacts.read(site, spec);
        } catch (DataStoreException e) {
            add("unreachable", Severity.CRITICAL, String.valueOf(e.getMessage()), "a server that answers Headgate");
            return null;
        }
    }

    private void guards(String from, String to) {
        if (spec.guardLease() == null) {
            add(
                    "no-guard",
                    Severity.NOTE,
                    "nothing stops " + from + " when it is cut off: a person has to say that it is dead before " + to
                            + " takes over",
                    "headgate drill guard beside each server");
            return;
        }
        try {
            SortedSet<String> guarded = epochs.guarded();
            for (String site : List.of(from, to)) {
                if (!guarded.contains(site)) {
                    missing("no guard was ever started beside " + site);
                }
            }
            if (guarded.contains(from) && !epochs.known().guards().contains(from)) {
                missing("the guard beside " + from + " has no right to write for it");
            }
        } catch (DataStoreException e) {
            add("guard-unknown", Severity.CRITICAL, String.valueOf(e.getMessage()), "Headgate's store, which knows");
        }
    }

    private void missing(String message) {
        add("guard-missing", Severity.CRITICAL, message, "headgate drill guard, running beside each server");
    }

    private void add(String id, Severity severity, String message, String expected) {
        findings.add(new Finding(id, severity, subject, message, expected, new LinkedHashMap<>()));
    }
}
