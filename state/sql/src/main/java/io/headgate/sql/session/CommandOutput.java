package io.headgate.sql.session;

import io.headgate.sql.type.DataType;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows and the command tag of a started {@link ExecutableCommand}. */
interface CommandOutput {
    List<DataType.Field> columns();

    /** Computes up to {@code max} rows, and returns their number; 0 at the end. */
    int fetch(@Nullable Object[][] rows, int max);

    String tag(long rowCount);

    /** Returns whether the statement has effects, which must be complete before the client sees the first row. */
    default boolean isEager() {
        return true;
    }

    default boolean isBinary() {
        return false;
    }

    default void close() {}

    /** Returns the result of a statement without rows. */
    static CommandOutput done(String tag) {
        return new Listed(List.of(), Collections.emptyIterator(), tag);
    }

    /** Returns rows of {@code text} columns. */
    static CommandOutput of(List<DataType.Field> columns, List<? extends List<String>> rows, String tag) {
        return new Listed(columns, rows.iterator(), tag);
    }

    /** Rows that exist already. */
    record Listed(List<DataType.Field> columns, Iterator<? extends List<String>> remaining, String tag)
            implements CommandOutput {
        @Override
        public int fetch(@Nullable Object[][] rows, int max) {
            int count = 0;
            while (count < max && remaining.hasNext()) {
                rows[count++] = remaining.next().toArray();
            }
            return count;
        }

        @Override
        public String tag(long rowCount) {
            return tag;
        }
    }
}
