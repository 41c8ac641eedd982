package io.headgate.bench.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * One line of the comparison of databases.
 *
 * @param title its name in tables and on the command line
 * @param clients how many ask at a time, on a connection each
 * @param isOfHeap whether what the answer takes of a heap is worth knowing
 */
record SqlRow(String title, int clients, boolean isOfHeap, Work work) {
    private static final int RANGE = 100;

    /** What a client does. */
    @FunctionalInterface
    interface Work {
        /** Makes a client ready on its own connection. */
        Client on(Connection connection, SqlContent content) throws SQLException;
    }

    /** Asks over and over. */
    @FunctionalInterface
    interface Client {
        /** Asks once. Returns whether the answer was right. */
        boolean ask() throws SQLException;
    }

    /** Every row, in the order of the table. */
    static final List<SqlRow> ALL = List.of(
            of("point-1", 1, SqlRow::point),
            of("point-64", 64, SqlRow::point),
            of("insert-1", 1, SqlRow::insert),
            of("insert-64", 64, SqlRow::insert),
            of("range-64", 64, SqlRow::range),
            of("join-64", 64, SqlRow::join),
            ofAll("count", SqlRow::count),
            ofAll("filter", SqlRow::filter),
            ofAll("group", SqlRow::group));

    private static SqlRow of(String title, int clients, Work work) {
        return new SqlRow(title, clients, /* isOfHeap= */ false, work);
    }

    private static SqlRow ofAll(String title, Work work) {
        return new SqlRow(title, /* clients= */ 1, /* isOfHeap= */ true, work);
    }

    private static Client point(Connection connection, SqlContent content) throws SQLException {
        var query = connection.prepareStatement("select amount, note from large where id = ?");
        return () -> {
            int id = ThreadLocalRandom.current().nextInt(content.size());
            query.setInt(1, id);
            try (var rows = query.executeQuery()) {
                return rows.next()
                        && rows.getInt(1) == SqlContent.amount(id)
                        && rows.getString(2).equals("note " + id);
            }
        };
    }

    private static Client insert(Connection connection, SqlContent content) throws SQLException {
        var insert = connection.prepareStatement("insert into made (id, note) values (?, ?)");
        return () -> {
            long id = content.made().incrementAndGet();
            insert.setLong(1, id);
            insert.setString(2, "made by a client, and kept on the disk: " + id);
            return insert.executeUpdate() == 1;
        };
    }

    private static Client range(Connection connection, SqlContent content) throws SQLException {
        var query =
                connection.prepareStatement("select id, amount, note from large where id >= ? and id < ? order by id");
        return () -> {
            int from = ThreadLocalRandom.current().nextInt(content.size() - RANGE);
            query.setInt(1, from);
            query.setInt(2, from + RANGE);
            try (var rows = query.executeQuery()) {
                int next = from;
                while (rows.next()) {
                    if (rows.getInt(1) != next || rows.getInt(2) != SqlContent.amount(next)) {
                        return false;
                    }
                    next++;
                }
                return next == from + RANGE;
            }
        };
    }

    private static Client join(Connection connection, SqlContent content) throws SQLException {
        var query = connection.prepareStatement("select c.name, o.id, i.amount from customers c"
                + " join orders o on o.customer = c.id join items i on i.ordered = o.id where c.id = ?");
        return () -> {
            int customer = ThreadLocalRandom.current().nextInt(SqlContent.CUSTOMERS);
            query.setInt(1, customer);
            try (var rows = query.executeQuery()) {
                int count = 0;
                while (rows.next() && rows.getInt(2) % SqlContent.CUSTOMERS == customer) {
                    count++;
                }
                return count == SqlContent.ITEMS_OF_CUSTOMER;
            }
        };
    }

    private static Client count(Connection connection, SqlContent content) throws SQLException {
        return one(connection, "select count(*) from large", content.size());
    }

    private static Client filter(Connection connection, SqlContent content) throws SQLException {
        long expected = IntStream.range(0, content.size())
                .filter(id -> SqlContent.amount(id) < 100)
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

    private static Client group(Connection connection, SqlContent content) throws SQLException {
        var query = connection.prepareStatement("select kind, count(*), sum(amount) from large group by kind");
        long kinds = IntStream.range(0, content.size())
                .map(SqlContent::kind)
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
