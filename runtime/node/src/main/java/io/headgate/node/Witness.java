package io.headgate.node;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import io.headgate.member.StoreAdmin;
import io.headgate.node.config.OwnFile;
import io.headgate.telemetry.Event;
import io.headgate.telemetry.EventLog;
import java.nio.file.Path;

/**
 * The configuration of a node that keeps the store and serves nobody else: its own file is all there is of it. Confined
 * to one thread at a time.
 */
public final class Witness {
    private final OwnFile own;
    private final StoreAdmin admin;
    private final EventLog events;
    private final RefusalEvents refusals;
    private long revision = 1;

    public Witness(OwnFile own, Path file, StoreAdmin admin, EventLog events) {
        this.own = own;
        this.admin = admin;
        this.events = events;
        refusals = new RefusalEvents(file, events);
    }

    public void load() {
        if (own.load(admin, refusals, revision)) {
            refusals.accepted();
            revision++;
            events.publish(
                    Event.Kind.APPLIED, "revision " + revision + " is in force", fields(entry("revision", revision)));
        }
    }

    public void loadIfChanged() {
        if (own.hasChanged()) {
            load();
        }
    }
}
