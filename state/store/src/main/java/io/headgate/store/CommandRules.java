package io.headgate.store;

import io.headgate.store.auth.AccessRights;
import io.headgate.store.auth.AuthChange;
import io.headgate.store.auth.AuthPrincipal;
import io.headgate.store.auth.AuthState;
import java.util.Optional;

/**
 * Decides the response to one command, and makes its changes on an edit. The result depends only on the replicated
 * state. The command may be abandoned at any read and started again, so the tables in memory are changed last.
 * Confined to the applying thread.
 */
final class CommandRules {
    private final StoreEdit edit;
    private final StoreSummary summary;
    private final CommandExecution execution;
    private final LeaseTable leases;
    private final CommitOutcomeTable outcomes;

    CommandRules(StoreEdit edit, CommandExecution execution, LeaseTable leases, CommitOutcomeTable outcomes) {
        this.edit = edit;
        this.summary = edit.summary;
        this.execution = execution;
        this.leases = leases;
        this.outcomes = outcomes;
    }

    /** @throws RefusedException if the response is too large; the edit must then be dropped */
    Response apply(Command command) {
        return apply(AuthPrincipal.ANONYMOUS, command);
    }

    private Response apply(AuthPrincipal principal, Command command) {
        if (command instanceof Command.OnBehalfOf(var identified, var inner)) {
            return apply(identified, inner);
        }
        AccessRights rights = summary.auth.rightsOf(principal);
        if (!rights.isRoot() && !new AccessCheck(rights, edit.pages).allows(command)) {
            return new Response.Refused(new Refusal.Auth(rights.denial()));
        }
        // Clearing the alarm needs a login, which may need a token key.
        if (summary.isRaised(Alarm.Kind.CORRUPT)
                && !(command instanceof Command.SetAlarm || command instanceof Command.ChangeAuth)) {
            return new Response.Refused(new Refusal.Corrupt());
        }
        if (summary.isRaised(Alarm.Kind.NO_SPACE) && needsSpace(command)) {
            return new Response.Refused(new Refusal.NoSpace());
        }
        return switch (command) {
            case Command.Execute(var operation) -> execute(operation);
            case Command.Commit commit -> new Committer(edit, execution, leases, outcomes).commit(commit);
            case Command.Compact(var to) -> compact(to);
            case Command.GrantLease(var id, var ttlSeconds) -> grant(id, ttlSeconds);
            case Command.RevokeLease(var id) -> revoke(id);
            case Command.SetAlarm(var alarm, var raised) -> set(alarm, raised);
            case Command.ChangeAuth(var change) -> change(change);
            case Command.OnBehalfOf _ -> throw new IllegalStateException("unwrapped above");
        };
    }

    /** As {@link Keyspace#needsSpace}. */
    static boolean needsSpace(Command command) {
        return switch (command) {
            case Command.Execute(var operation) -> needsSpace(operation);
            case Command.OnBehalfOf(var _, var inner) -> needsSpace(inner);
            case Command.GrantLease _ -> true;
            case Command.Commit _, Command.Compact _, Command.RevokeLease _, Command.SetAlarm _, Command.ChangeAuth _ ->
                false;
        };
    }

    private static boolean needsSpace(Operation operation) {
        return switch (operation) {
            case Operation.Range _, Operation.DeleteRange _ -> false;
            case Operation.Put _ -> true;
            case Operation.Txn txn ->
                txn.success().stream().anyMatch(CommandRules::needsSpace)
                        || txn.failure().stream().anyMatch(CommandRules::needsSpace);
        };
    }

    private Response execute(Operation operation) {
        var path = new TxnPath(edit.versions, leases::contains, summary.revision, summary.compactedRevision);
        Optional<Refusal> refusal = path.check(operation);
        return refusal.isPresent() ? new Response.Refused(refusal.get()) : execution.execute(operation, path);
    }

    private Response compact(long to) {
        if (to <= summary.compactedRevision) {
            return new Response.Refused(new Refusal.Compacted(to, summary.compactedRevision));
        }
        if (to > summary.revision) {
            return new Response.Refused(new Refusal.FutureRevision(to, summary.revision));
        }
        summary.compactedRevision = to;
        return new Response.Compacted();
    }

    private Response grant(long id, long ttlSeconds) {
        if (ttlSeconds > Limits.MAX_LEASE_TTL_SECONDS) {
            return new Response.Refused(new Refusal.LeaseTtl(ttlSeconds));
        }
        if (leases.contains(id)) {
            return new Response.Refused(new Refusal.LeaseExists(id));
        }
        if (leases.count() >= Limits.MAX_LEASES) {
            return new Response.Refused(new Refusal.TooLarge("leases", leases.count() + 1L, Limits.MAX_LEASES));
        }
        var terms = new LeaseTable.Terms(
                id, Math.max(ttlSeconds, Limits.MIN_LEASE_TTL_SECONDS), ++summary.lastFencingToken);
        leases.add(terms, edit.pages);
        return new Response.LeaseGranted(id, terms.ttlSeconds(), terms.fencingToken());
    }

    private Response revoke(long id) {
        if (!leases.contains(id)) {
            return new Response.Refused(new Refusal.LeaseNotFound(id));
        }
        execution.deleteAttached(id);
        leases.remove(id, edit.pages);
        return new Response.LeaseRevoked();
    }

    private Response change(AuthChange change) {
        return switch (summary.auth.apply(change)) {
            case AuthState.Outcome.Rejected(var failure) -> new Response.Refused(new Refusal.Auth(failure));
            case AuthState.Outcome.Changed(var state) -> {
                edit.setAuth(state);
                yield new Response.AuthChanged();
            }
        };
    }

    private Response set(Alarm alarm, boolean raised) {
        int alarms = summary.alarms.size();
        if (raised && alarms >= Limits.MAX_ALARMS && !summary.alarms.contains(alarm)) {
            return new Response.Refused(new Refusal.TooLarge("alarms", alarms + 1L, Limits.MAX_ALARMS));
        }
        summary.setAlarm(alarm, raised);
        return new Response.AlarmSet();
    }
}
