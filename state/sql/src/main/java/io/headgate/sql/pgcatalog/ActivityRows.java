package io.headgate.sql.pgcatalog;

import io.headgate.sql.activity.LongOperation;
import io.headgate.sql.activity.PeerAddress;
import io.headgate.sql.activity.SessionActivity;

/** The rows of the views on this node's sessions. */
final class ActivityRows {
    private ActivityRows() {}

    static void sessions(CatalogScan scan) {
        SessionActivity viewer = scan.activity().activity();
        for (SessionActivity session : scan.activity().sessions().all()) {
            SessionActivity.Identity identity = session.identity();
            SessionActivity.Snapshot now = session.snapshot();
            PeerAddress address = identity.address();
            boolean isActive = now.state() == SessionActivity.State.ACTIVE;
            CatalogRow row = add(scan, session)
                    .set("usename", identity.user())
                    .set("application_name", now.applicationName())
                    .set("backend_start", identity.startMicros())
                    .set("state_change", now.changeMicros())
                    .set("state", now.state().text())
                    .set("query", viewer.mayControl(session) ? now.query() : "<insufficient privilege>")
                    .set("backend_type", "client backend");
            if (identity.user().equals(viewer.identity().user())) {
                row.set("usesysid", CatalogOids.OWNER);
            }
            if (address != null) {
                row.set("client_addr", address.host()).set("client_port", address.port());
            }
            if (now.state() != SessionActivity.State.IDLE) {
                row.set("xact_start", now.transactionMicros());
            }
            if (!now.query().isEmpty()) {
                row.set("query_start", now.queryMicros());
            }
            String lockType = session.awaitedLockType();
            if (!isActive) {
                row.set("wait_event_type", "Client").set("wait_event", "ClientRead");
            } else if (lockType != null) {
                row.set("wait_event_type", "Lock").set("wait_event", lockType);
            }
        }
    }

    static void copies(CatalogScan scan) {
        for (SessionActivity session : scan.activity().sessions().all()) {
            LongOperation copy = session.operation();
            if (copy != null && copy.isCopy()) {
                add(scan, session)
                        .set("relid", copy.tableOid())
                        .set("command", copy.command())
                        .set("type", "PIPE")
                        .set("bytes_processed", copy.bytes())
                        .set("bytes_total", 0L)
                        .set("tuples_processed", copy.rows())
                        .set("tuples_excluded", copy.excludedRows());
            }
        }
    }

    private static CatalogRow add(CatalogScan scan, SessionActivity session) {
        return scan.add()
                .set("pid", session.identity().processId())
                .set("datid", CatalogOids.DATABASE)
                .set("datname", PgCatalog.DATABASE);
    }
}
