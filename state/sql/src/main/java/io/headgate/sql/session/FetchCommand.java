package io.headgate.sql.session;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.SessionStatement;
import io.headgate.sql.type.DataType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code FETCH} and {@code MOVE}.
 *
 * @param verb the first word in the command tag of a fetch
 */
record FetchCommand(SessionContext context, SessionStatement.Fetch statement, String verb)
        implements ExecutableCommand {
    @Override
    public SqlStatement.Kind kind() {
        return statement.move() ? SqlStatement.Kind.COMMAND : SqlStatement.Kind.ROWS;
    }

    @Override
    public List<DataType.Field> columns() {
        return context.cursors()
                .find(statement.cursor())
                .filter(_ -> !statement.move())
                .map(DeclaredCursor::columns)
                .orElse(List.of());
    }

    @Override
    public CommandOutput start(@Nullable Object[] parameters) {
        DeclaredCursor cursor = context.cursors().get(statement.cursor());
        if (cursor.isFailed()) {
            throw new SqlException(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "cursor \"" + statement.cursor() + "\" has failed");
        }
        if (statement.move()
                && statement.count() == 0
                && statement.direction() != SessionStatement.Direction.ABSOLUTE) {
            return CommandOutput.done(cursor.isOnRow() ? "MOVE 1" : "MOVE 0");
        }
        Walk walk = walk(cursor);
        if (!statement.move()) {
            return walk;
        }
        long count = 0;
        while (walk.next() != null) {
            context.checkCancelled();
            count++;
        }
        return CommandOutput.done("MOVE " + count);
    }

    private Walk walk(DeclaredCursor cursor) {
        // No cursor reaches this bound, and positions stay far from overflow.
        long count = Math.clamp(statement.count(), -Long.MAX_VALUE / 2, Long.MAX_VALUE / 2);
        return switch (statement.direction()) {
            case FORWARD -> steps(cursor, count);
            case BACKWARD -> steps(cursor, -count);
            case RELATIVE -> jump(cursor, cursor.position() + count);
            case ABSOLUTE -> {
                if (count < 0) {
                    cursor.requireScroll();
                }
                yield jump(cursor, count < 0 ? cursor.computeAll() + 1 + count : count);
            }
        };
    }

    private Walk steps(DeclaredCursor cursor, long count) {
        if (count == 0) {
            return jump(cursor, cursor.position());
        }
        if (count < 0) {
            cursor.requireScroll();
        }
        return new Walk(cursor, cursor.position() + Long.signum(count), Long.signum(count), Math.abs(count));
    }

    private Walk jump(DeclaredCursor cursor, long number) {
        if (number < cursor.position() || (number == cursor.position() && cursor.isOnRow())) {
            cursor.requireScroll();
        }
        return new Walk(cursor, number, 1, 1);
    }

    /** Visits consecutive rows of a cursor. */
    private final class Walk implements CommandOutput {
        private final DeclaredCursor cursor;
        private final int step;
        private long number;
        private long remaining;

        Walk(DeclaredCursor cursor, long first, int step, long count) {
            this.cursor = cursor;
            this.step = step;
            number = first;
            remaining = count;
        }

        @Nullable
        Object @Nullable [] next() {
            if (remaining == 0) {
                return null;
            }
            @Nullable Object[] row = cursor.moveTo(number, remaining - 1);
            remaining = row == null ? 0 : remaining - 1;
            number += step;
            return row;
        }

        @Override
        public int fetch(@Nullable Object[][] rows, int max) {
            for (int count = 0; count < max; count++) {
                @Nullable Object[] row = next();
                if (row == null) {
                    return count;
                }
                rows[count] = row;
            }
            return max;
        }

        @Override
        public List<DataType.Field> columns() {
            return cursor.columns();
        }

        @Override
        public boolean isEager() {
            return false;
        }

        @Override
        public boolean isBinary() {
            return cursor.declaration().binary();
        }

        @Override
        public String tag(long rowCount) {
            return verb + " " + rowCount;
        }
    }
}
