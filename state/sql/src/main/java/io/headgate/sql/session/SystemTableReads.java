package io.headgate.sql.session;

import io.headgate.sql.session.settings.SettingTable;
import io.headgate.sql.spi.Bound;
import io.headgate.sql.spi.SystemTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rows of system tables that one statement has read. A statement sees the same rows each time it scans a table, and
 * other nodes are queried once. Confined to the session's thread.
 */
final class SystemTableReads {
    /** Reads of one table with different bounds, as a join causes them, after which only the common bounds are used. */
    private static final int MAX_READS = 8;

    private record Read(List<Bound> bounds, List<@Nullable Object[]> rows) {}

    private final SessionContext context;
    private final SystemTable.Request request;
    private final List<String> remarks = new ArrayList<>();
    private final Map<SystemTableAdapter, List<Read>> reads = new HashMap<>();

    SystemTableReads(SessionContext context, Set<String> tables) {
        this.context = context;
        SqlUser user = context.user();
        request = new SystemTable.Request(
                user.name(), user.mayReadAll(), context.setting(SettingTable.REVISION), tables, remarks::add);
    }

    /** Returns at least the rows within the bounds. */
    List<@Nullable Object[]> rows(SystemTableAdapter table, List<Bound> bounds) {
        List<Read> earlier = reads.computeIfAbsent(table, _ -> new ArrayList<>());
        for (Read read : earlier) {
            if (bounds.containsAll(read.bounds())) {
                return read.rows();
            }
        }
        var common = new ArrayList<>(bounds);
        if (earlier.size() == MAX_READS) {
            earlier.forEach(read -> common.retainAll(read.bounds()));
            earlier.clear();
        }
        var read = new Read(common, table.read(request, common, context));
        earlier.add(read);
        return read.rows();
    }

    /** Returns the tables' lines for {@code EXPLAIN ANALYZE}. */
    List<String> remarks() {
        return remarks;
    }
}
