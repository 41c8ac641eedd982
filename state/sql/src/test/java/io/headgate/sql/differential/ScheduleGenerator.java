package io.headgate.sql.differential;

import io.headgate.sql.differential.Schedule.Step;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates schedules at {@code READ COMMITTED} on a few rows with a unique column and a foreign key. An inserted row
 * never has the primary key of a deleted one, which Headgate would treat as its new version.
 */
final class ScheduleGenerator {
    private static final int ROWS = 3;
    private static final int FIRST_NEW_ID = 10;

    private final Dice dice;
    private int nextId = FIRST_NEW_ID;

    ScheduleGenerator(Dice dice) {
        this.dice = dice;
    }

    Schedule schedule(String name) {
        List<String> setup = List.of(
                "CREATE TABLE item (id int PRIMARY KEY, code int UNIQUE, n int)",
                "CREATE TABLE part (id int PRIMARY KEY, item int REFERENCES item ON DELETE "
                        + dice.pick("NO ACTION", "CASCADE", "SET NULL", "RESTRICT")
                        + dice.pick("", " DEFERRABLE INITIALLY DEFERRED") + ", n int)",
                "INSERT INTO item VALUES (1, 1, 0), (2, 2, 1), (3, 3, 2)",
                "INSERT INTO part VALUES (1, 1, 0), (2, 2, 0)");
        String sessions = dice.pick("ab", "ab", "abc", "abx");
        var steps = new ArrayList<Step>();
        for (int left = 6 + dice.below(14); left > 0; left--) {
            char session = sessions.charAt(dice.below(sessions.length()));
            List<String> statements =
                    Schedule.startsInBlock(session) && dice.oneIn(4) ? control() : List.of(statement());
            statements.forEach(sql -> steps.add(new Step(session, sql)));
        }
        return new Schedule(name, "read committed", setup, steps);
    }

    private List<String> control() {
        return switch (dice.below(4)) {
            case 0 -> List.of("ROLLBACK", "BEGIN");
            case 1 -> List.of("SAVEPOINT s", statement(), "ROLLBACK TO s");
            default -> List.of("COMMIT", "BEGIN");
        };
    }

    private String statement() {
        return switch (dice.below(16)) {
            case 0 -> "SELECT * FROM item LEFT JOIN part ON item = item.id";
            case 1, 2, 3 -> "UPDATE item SET n = n + 1 WHERE " + rows() + " RETURNING *";
            case 4 -> "DELETE FROM item WHERE id = " + id() + condition();
            case 5, 6 ->
                "SELECT * FROM item WHERE " + rows() + " ORDER BY id" + dice.pick("", " LIMIT 1") + lockingClause();
            case 7 -> "UPDATE item SET code = " + code() + " WHERE id = " + id();
            case 8 -> "INSERT INTO item VALUES (" + nextId++ + ", " + code() + ", 0)";
            case 9, 10 ->
                "INSERT INTO item VALUES (" + nextId++ + ", " + code() + ", 0) ON CONFLICT (code) DO "
                        + dice.pick("NOTHING", "UPDATE SET n = item.n + 10") + " RETURNING *";
            case 11 -> "INSERT INTO part VALUES (" + nextId++ + ", " + id() + ", 0)";
            case 12 -> "UPDATE part SET " + dice.pick("n = n + 1", "item = " + id()) + " WHERE id = " + id();
            case 13 -> "DELETE FROM part WHERE id = " + id();
            case 14 ->
                "UPDATE item SET n = item.n + part.n + 1 FROM part WHERE part.item = item.id AND part.id = " + id();
            default ->
                "UPDATE item SET n = n + 5 WHERE id = (SELECT id FROM item WHERE n < 5 ORDER BY id LIMIT 1"
                        + " FOR UPDATE SKIP LOCKED) RETURNING *";
        };
    }

    private String lockingClause() {
        // PostgreSQL ignores NOWAIT and SKIP LOCKED when KEY SHARE follows a row to its uncommitted versions.
        return dice.oneIn(4)
                ? " FOR KEY SHARE"
                : " FOR " + dice.pick("UPDATE", "NO KEY UPDATE", "SHARE")
                        + dice.pick("", "", " SKIP LOCKED", " NOWAIT");
    }

    private String rows() {
        return "id " + dice.pick("=", "=", ">=", "<=") + " " + id() + condition();
    }

    private String condition() {
        return dice.pick("", "", " AND n % 2 = 0", " AND n < 2");
    }

    private int id() {
        return 1 + dice.below(ROWS);
    }

    private int code() {
        return 1 + dice.below(ROWS + 2);
    }
}
