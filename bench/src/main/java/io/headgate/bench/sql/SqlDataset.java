package io.headgate.bench.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The benchmark tables of one database. Each row is derived from its number, so clients know the expected results.
 *
 * @param size rows of the large table, which has an index beside its primary key
 * @param made the number of the last row that a client has inserted
 */
record SqlDataset(int size, AtomicLong made) {
    /** Rows of a statement that fills a table: what one commit of Headgate's holds, with their entries of an index. */
    private static final int STEP = 2_000;

    static final int CUSTOMERS = 1_000;
    private static final int ORDERS = 10_000;
    private static final int ITEMS = 20_000;

    /** Each customer has ten orders of two items. */
    static final int ITEMS_OF_CUSTOMER = ITEMS / CUSTOMERS;

    private static final List<String> TABLES = List.of(
            "create table numbers (n integer primary key)",
            "create table large (id integer primary key, kind integer not null, amount integer not null,"
                    + " note text not null)",
            "create index large_kind on large (kind)",
            "create table customers (id integer primary key, name text not null)",
            "create table orders (id integer primary key, customer integer not null)",
            "create index orders_customer on orders (customer)",
            "create table items (id integer primary key, ordered integer not null, amount integer not null)",
            "create index items_ordered on items (ordered)",
            "create table made (id bigint primary key, note text not null)");

    static SqlDataset of(int size) {
        return new SqlDataset(size, new AtomicLong());
    }

    static int kind(int id) {
        return id % 100;
    }

    static int amount(int id) {
        return id * 7 % 1000;
    }

    /** Makes the tables, and has the database look at what is in them. */
    void fill(Connection connection) throws SQLException {
        try (var statement = connection.createStatement()) {
            for (var table : TABLES) {
                statement.execute(table);
            }
            statement.execute("insert into numbers values "
                    + IntStream.range(0, STEP).mapToObj(n -> "(" + n + ")").collect(Collectors.joining(", ")));
            fill(statement, "large", size, "#, # % 100, # * 7 % 1000, 'note ' || #");
            fill(statement, "customers", CUSTOMERS, "#, 'customer ' || #");
            fill(statement, "orders", ORDERS, "#, # % " + CUSTOMERS);
            fill(statement, "items", ITEMS, "#, # % " + ORDERS + ", # % 100");
            statement.execute("analyze");
        }
    }

    /** @param values of a row, with {@code #} for its number */
    private static void fill(Statement statement, String table, int size, String values) throws SQLException {
        for (int from = 0; from < size; from += STEP) {
            statement.execute("insert into " + table + " select " + values.replace("#", "(" + from + " + n)")
                    + " from numbers where n < " + (size - from));
        }
    }

    /** How many rows clients have inserted, as the database has them. */
    static long inserted(RunningDatabase server) throws SQLException {
        try (var connection = server.connect()) {
            return number(connection, "select count(*) from made");
        }
    }

    /** Returns the result of a query for one number. */
    static long number(Connection connection, String query) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(query)) {
            return rows.next() ? rows.getLong(1) : 0;
        }
    }
}
