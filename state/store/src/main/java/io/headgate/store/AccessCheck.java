package io.headgate.store;

import io.headgate.pages.EntryCursor;
import io.headgate.pages.PageReader;
import io.headgate.pages.TreeEntry;
import io.headgate.pages.TreeScan;
import io.headgate.store.auth.AccessRights;
import io.headgate.store.auth.PermittedKeys;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides whether some rights allow a command or an operation. The decision never depends on values or on the branch
 * that a transaction would take, so a denial reveals nothing about them. Used for one request.
 */
public final class AccessCheck {
    private final AccessRights rights;
    private final PageReader pages;
    private final Set<Long> writableLeases = new HashSet<>();

    AccessCheck(AccessRights rights, PageReader pages) {
        this.rights = rights;
        this.pages = pages;
    }

    /** Creates a check that finds the keys of leases in this view. */
    public AccessCheck(AccessRights rights, KeyspaceView view) {
        this(rights, view.versions.pages());
    }

    /** Returns whether every key of a range may be read. */
    public static boolean mayRead(AccessRights rights, KeyRange range) {
        return rights.isRoot() || covers(rights.readable(), range);
    }

    /** The empty key cannot exist, so a range from it starts at the zero byte. */
    private static boolean covers(PermittedKeys permitted, KeyRange range) {
        Bytes to = range.to();
        byte[] from = range.from().isEmpty() ? new byte[1] : range.from().toArray();
        return permitted.covers(from, to == null ? null : to.toArray());
    }

    boolean allows(Command command) {
        return rights.isRoot()
                || (rights.isAuthenticated()
                        && switch (command) {
                            case Command.Execute(var operation) -> allows(operation);
                            case Command.Commit commit -> allows(commit);
                            case Command.GrantLease _ -> true;
                            case Command.RevokeLease(var id) -> mayUse(id);
                            case Command.Compact _, Command.SetAlarm _, Command.ChangeAuth _, Command.OnBehalfOf _ ->
                                false;
                        });
    }

    /** Returns whether an operation is allowed, with both branches of every transaction in it. */
    public boolean allows(Operation operation) {
        return switch (operation) {
            case Operation.Range range -> mayRead(rights, range.range());
            case Operation.Put put -> mayWrite(KeyRange.of(put.key()), put.previous()) && mayUse(put.lease());
            case Operation.DeleteRange(var range, var previous) -> mayWrite(range, previous);
            case Operation.Txn txn ->
                rights.isAuthenticated()
                        && txn.compares().stream().allMatch(compare -> mayRead(rights, compare.range()))
                        && txn.success().stream().allMatch(this::allows)
                        && txn.failure().stream().allMatch(this::allows);
        };
    }

    /** A conflict names a key and its revision, so every key that can conflict must be readable. */
    private boolean allows(Command.Commit commit) {
        return commit.reads().stream().allMatch(range -> range.isEmpty() || mayRead(rights, range))
                && ConflictCheck.dependencies(commit).stream().allMatch(range -> mayRead(rights, range))
                && commit.writes().stream().allMatch(this::allows);
    }

    /** An addition reads: it is rejected if the value is not a number. */
    private boolean allows(Write write) {
        KeyRange key = KeyRange.of(write.key());
        return switch (write) {
            case Write.Put put -> mayWrite(key, /* reads= */ false) && mayUse(put.lease());
            case Write.Delete _ -> mayWrite(key, /* reads= */ false);
            case Write.Add _ -> mayWrite(key, /* reads= */ true);
        };
    }

    private boolean mayWrite(KeyRange range, boolean reads) {
        return covers(rights.writable(), range) && (!reads || mayRead(rights, range));
    }

    /** Returns whether a lease may be attached, renewed or revoked: that decides when all of its keys are deleted. */
    public boolean mayUse(long lease) {
        return lease == 0
                || writableLeases.contains(lease)
                || (areKeysWithin(lease, rights.writable()) && writableLeases.add(lease));
    }

    /** Returns whether all keys of a lease may be read. */
    public boolean mayReadKeysOf(long lease) {
        return areKeysWithin(lease, rights.readable());
    }

    /** Returns whether the keys of all leases may be read. This may read every lease. */
    public boolean mayReadKeysOfAllLeases() {
        if (mayRead(rights, KeyRange.ALL)) {
            return true;
        }
        EntryCursor leases = pages.scan(StoreTrees.LEASES, TreeScan.ALL);
        for (TreeEntry lease = leases.next(); lease != null; lease = leases.next()) {
            if (!mayReadKeysOf(StoreTrees.numberOf(lease.key()))) {
                return false;
            }
        }
        return true;
    }

    /** Skips each permitted range with one seek, so the cost does not grow with the number of keys. */
    private boolean areKeysWithin(long lease, PermittedKeys permitted) {
        byte[] denied = permitted.firstDenied(new byte[1]);
        while (denied != null) {
            TreeScan rest = TreeScan.of(StoreTrees.numberKey(lease, Bytes.wrap(denied)), null);
            TreeEntry next = pages.scan(StoreTrees.LEASE_KEYS, rest).next();
            if (next == null || StoreTrees.numberOf(next.key()) != lease) {
                return true;
            }
            byte[] key = Arrays.copyOfRange(next.key(), Long.BYTES, next.key().length);
            denied = permitted.firstDenied(key);
            if (Arrays.equals(denied, key)) {
                return false;
            }
        }
        return true;
    }
}
