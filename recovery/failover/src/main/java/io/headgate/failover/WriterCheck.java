package io.headgate.failover;

import io.headgate.failover.DataStoreCheck.Result;
import io.headgate.failover.ReplicationStatus.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** The check that exactly one server takes writes. Sans-I/O. */
public final class WriterCheck {
    private static final String ID = "one-writer";

    private WriterCheck() {}

    /**
     * Checks which servers accept writes.
     *
     * @param roles by server name
     * @param writerSite maps the name of a server to its site
     * @param isGuarded whether a server that is cut off stops taking writes by itself
     */
    public static DataStoreCheck of(
            String store,
            Map<String, Role> roles,
            UnaryOperator<String> writerSite,
            ExpectedState expected,
            boolean isGuarded) {
        List<String> writers = named(roles, Role.PRIMARY);
        if (writers.isEmpty()) {
            return new DataStoreCheck(store, ID, Result.FAILED, "No server responds as the primary.");
        }
        if (writers.size() > 1) {
            return new DataStoreCheck(
                    store,
                    ID,
                    Result.FAILED,
                    "Split brain: " + String.join(" and ", writers) + " accept writes. Stop all but one now.");
        }
        String writer = writers.getFirst();
        if (expected.writer() != null && !expected.writer().equals(writerSite.apply(writer))) {
            return new DataStoreCheck(
                    store,
                    ID,
                    Result.FAILED,
                    "The primary is " + writer + ", but should be " + expected.writer() + ".");
        }
        List<String> doubtful = new ArrayList<>(named(roles, Role.UNREACHABLE));
        doubtful.addAll(named(roles, Role.DOWN));
        if (!doubtful.isEmpty() && !isGuarded) {
            return new DataStoreCheck(
                    store,
                    ID,
                    Result.UNKNOWN,
                    writer + " accepts writes. Not fenced and not responding: " + String.join(", ", doubtful)
                            + ". Make sure that no second primary runs or starts there.");
        }
        return new DataStoreCheck(store, ID, Result.PASSED, "Only " + writer + " accepts writes.");
    }

    private static List<String> named(Map<String, Role> roles, Role role) {
        return roles.keySet().stream().filter(name -> roles.get(name) == role).toList();
    }
}
