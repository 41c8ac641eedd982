package io.headgate.bench.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * One scenario of the SQL benchmark, shown as one row of its report.
 *
 * @param title its name in tables and on the command line
 * @param clients how many ask at a time, on a connection each
 * @param isOfHeap whether what the answer takes of a heap is worth knowing
 */
record SqlScenario(String title, int clients, boolean isOfHeap, Work work) implements SqlWorkload {
    private static final int RANGE = 100;

    /** What a client does. */
    @FunctionalInterface
    interface Work {
        /** Makes a client ready on its own connection. */
        Client on(Connection connection, SqlDataset content) throws SQLException;
    }

    /** Asks over and over. */
    @FunctionalInterface
    interface Client {
        /** Asks once. Returns whether the answer was right. */
        boolean ask() throws SQLException;
    }

    /** The rows that leave the large table unchanged, in the order of the report. */
    static final List<SqlScenario> ALL = List.of(
            of("point-1", 1, SqlScenario::point),
            of("point-64", 64, SqlScenario::point),
            of("insert-1", 1, SqlScenario::insert),
            of("insert-64", 64, SqlScenario::insert),
            of("range-64", 64, SqlScenario::range),
            of("join-64", 64, SqlScenario::join),
            ofAll("count", SqlScenario::count),
            ofAll("filter", SqlScenario::filter),
            ofAll("group", SqlScenario::group));

    static final SqlScenario BACKFILL = of("backfill", 1, SqlScenario::backfill);

    private static SqlScenario of(String title, int clients, Work work) {
        return new SqlScenario(title, clients, /* isOfHeap= */ false, work);
    }

    private static SqlScenario ofAll(String title, Work work) {
        return new SqlScenario(title, /* clients= */ 1, /* isOfHeap= */ true, work);
    }

    private static Client point(Connection connection, SqlDataset content) throws SQLException {
        var query = connection.prepareStatement("select amount, note from large where id = ?");
        return () -> {
            int id = ThreadLocalRandom.current().nextInt(content.size());
            query.setInt(1, id);
            try (var rows = query.executeQuery()) {
                return rows.next()
                        && rows.getInt(1) == SqlDataset.amount(id)
                        && rows.getString(2).equals("note " + id);
            }
        };
    }

    private static Client insert(Connection connection, SqlDataset content) throws SQLException {
        var insert = connection.prepareStatement("insert into made (id, note) values (?, ?)");
        return () -> {
            long id = content.made().incrementAndGet();
            insert.setLong(1, id);
            insert.setString(2, "made by a client, and kept on the disk: " + id);
            return insert.executeUpdate() == 1;
        };
    }

    /** Rewrites a tenth of the large table, with the values that the other scenarios expect. */
    private static Client backfill(Connection connection, SqlDataset content) throws SQLException {
        int rows = content.size() / 10;
        var update = connection.prepareStatement("update large set note = 'note ' || id where id < " + rows);
        return () -> update.executeUpdate() == rows;
    }

    private static Client range(Connection connection, SqlDataset content) throws SQLException {
        var query =
                connection.prepareStatement("select id, amount, note from large where id >= ? and id < ? order by id");
        return () -> {
            int from = ThreadLocalRandom.current().nextInt(content.size() - RANGE);
            query.setInt(1, from);
            query.setInt(2, from + RANGE);
            try (var rows = query.executeQuery()) {
                int next = from;
                while (rows.next()) {
                    if (rows.getInt(1) != next || rows.getInt(2) != SqlDataset.amount(next)) {
                        return false;
                    }
                    next++;
                }
                return next == from + RANGE;
            }
        };
    }

    private static Client join(Connection connection, SqlDataset content) throws SQLException {
        var query = connection.prepareStatement("select c.name, o.id, i.amount from customers c"
                + " join orders o on o.customer = c.id join items i on i.ordered = o.id where c.id = ?");
        return () -> {
            int customer = ThreadLocalRandom.current().nextInt(SqlDataset.CUSTOMERS);
            query.setInt(1, customer);
            try (var rows = query.executeQuery()) {
                int count = 0;
                while (rows.next() && rows.getInt(2) % SqlDataset.CUSTOMERS == customer) {
                    count++;
                }
                return count == SqlDataset.ITEMS_OF_CUSTOMER;
            }
        };
    }

    private static Client count(Connection connection, SqlDataset content) throws SQLException {
        return one(connection, "select count(*) from large", content.size());
    }

    private static Client filter(Connection connection, SqlDataset content) throws SQLException {
        long expected = IntStream.range(0, content.size())
                .filter(id -> SqlDataset.amount(id) < 100)
                .count();
        return one(connection, "select count(*) from large where amount < 100", expected);
    }

    private static Client one(Connection connection, String sql, long expected) throws SQLException {
        var query = connection.prepareStatement(sql);
        return () -> {
            try (var rows = query.executeQuery()) {
                return rows.next() && rows.getLong(1) == expected;
            }
        };
    }

    private static Client group(Connection connection, SqlDataset content) throws SQLException {
        var query = connection.prepareStatement("select kind, count(*), sum(amount) from large group by kind");
        long kinds = IntStream.range(0, content.size())
                .map(SqlDataset::kind)
                .distinct()
                .count();
        return () -> {
            try (var rows = query.executeQuery()) {
                long groups = 0;
                long all = 0;
                while (rows.next()) {
                    groups++;
                    all += rows.getLong(2);
                }
                return groups == kinds && all == content.size();
            }
        };
    }
}
