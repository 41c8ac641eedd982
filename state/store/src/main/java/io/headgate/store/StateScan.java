package io.headgate.store;

import io.headgate.store.auth.AuthRecords;
import io.headgate.store.auth.AuthState;
import java.io.IOException;

/**
 * Checks the order of state records in bounded memory, and passes them to a {@link BackupVisitor}. Confined to one
 * thread. Unlike {@link StateReader} it has no index, so it does not compare the versions of one key with each other.
 */
final class StateScan {
    private final BackupVisitor visitor;
    private final AuthRecords auth = new AuthRecords();

    /** From the header, which {@link StateDecoder} guarantees to be the first record. */
    private long newest;

    private long compacted;

    private Bytes lastBaseKey = Bytes.EMPTY;

    /** The newest revision that was passed on in the history; 0 before the history. */
    private long visited;

    /** Keys that the compacted revision wrote, minus its puts so far. Each of these keys must have a put. */
    private long untracedKeys;

    StateScan(BackupVisitor visitor) {
        this.visitor = visitor;
    }

    /** @throws CodecException if the record is inconsistent with the preceding ones */
    void add(StateRecord record) throws IOException {
        switch (record) {
            case StateRecord.Change(var version) -> {
                if (version.modRevision() != visited || visited <= compacted) {
                    advance(version.modRevision());
                }
                visitor.change(version);
            }
            case StateRecord.Base(var version) -> base(version);
            case StateRecord.Trace(var version) -> {
                check(version, version.modRevision() == compacted && visited <= compacted);
                visited = compacted;
                untracedKeys -= version.version() > 0 ? 1 : 0;
                visitor.change(version);
            }
            case StateRecord.Nothing(var revision) -> {
                advance(revision);
                visitor.emptyRevision(revision);
            }
            case StateRecord.Auth(var key, var value) -> {
                try {
                    auth.add(key.array(), value.array());
                } catch (IllegalArgumentException malformed) {
                    throw new CodecException(String.valueOf(malformed.getMessage()));
                }
            }
            case StateRecord.Granted(var terms) -> visitor.lease(terms.id(), terms.ttlSeconds());
            case StateRecord.Raised _, StateRecord.Remembered _ -> {
                // These concern only the cluster that wrote them.
            }
            case StateRecord.Extension _, StateRecord.ExtensionEntry _ -> {
                // A visitor receives only what etcd has too.
            }
            case StateRecord.End _ -> end();
            case StateRecord.Header header -> begin(header);
        }
    }

    private void begin(StateRecord.Header header) throws IOException {
        newest = header.revision();
        compacted = header.compactedRevision();
        if (newest < 1 || compacted < -1 || compacted > newest || header.slot() < 0) {
            throw new CodecException(header + " (expected: revision 1 or more, compacted up to it)");
        }
        visitor.begin(newest, compacted);
    }

    private void end() throws IOException {
        endCompacted();
        if (visited != newest) {
            throw new CodecException("the last revision is " + visited + " (expected: " + newest + ")");
        }
        AuthState state;
        try {
            state = auth.build();
        } catch (IllegalArgumentException malformed) {
            throw new CodecException(String.valueOf(malformed.getMessage()));
        }
        visitor.auth(state);
    }

    private void base(KeyValue version) throws IOException {
        check(
                version,
                visited == 0
                        && version.key().compareTo(lastBaseKey) > 0
                        && version.version() > 0
                        && version.modRevision() <= compacted);
        lastBaseKey = version.key();
        if (version.modRevision() < compacted) {
            visitor.base(version);
        } else {
            untracedKeys++;
        }
    }

    private void advance(long next) throws IOException {
        endCompacted();
        if (next != visited + 1 || next > newest) {
            throw new CodecException(
                    "changes of revision " + next + " (expected: of " + (visited + 1) + ", up to " + newest + ")");
        }
        visited = next;
    }

    private void endCompacted() throws IOException {
        if (untracedKeys > 0) {
            throw new CodecException(untracedKeys + " changes of the compacted revision " + compacted + " are missing");
        }
        if (visited == 0) {
            visited = Math.max(1, compacted);
            if (visited > 1) {
                visitor.emptyRevision(visited);
            }
        }
    }

    private static void check(KeyValue version, boolean fits) {
        if (!fits) {
            throw new CodecException(version.key() + " of revision " + version.modRevision() + ", version "
                    + version.version() + ": inconsistent with the preceding records");
        }
    }
}
