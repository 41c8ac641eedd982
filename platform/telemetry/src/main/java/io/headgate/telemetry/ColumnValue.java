package io.headgate.telemetry;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The type of a status column and the function that reads its value from a live row. {@link StatusColumn} has a factory
 * method for each type.
 *
 * @param <R> the objects that are rows
 */
public sealed interface ColumnValue<R> {
    /**
     * Text.
     *
     * @param words the only ones there are; empty: anything
     * @param isOptional whether there may be none, which is null
     */
    record Text<R>(Function<R, ? extends @Nullable String> of, List<String> words, boolean isOptional)
            implements ColumnValue<R> {
        public Text {
            words = List.copyOf(words);
        }
    }

    /** Yes or no; 1 or 0 in a scrape. */
    record Flag<R>(Predicate<R> of) implements ColumnValue<R> {}

    /** A whole number. */
    record Count<R>(ToLongFunction<R> of, ColumnUnit unit) implements ColumnValue<R> {}

    /** A whole number, or null where it is not known: a scrape has no sample then. */
    record OptionalCount<R>(Function<R, @Nullable Long> of, ColumnUnit unit) implements ColumnValue<R> {}

    /** Any number. */
    record Decimal<R>(ToDoubleFunction<R> of, ColumnUnit unit) implements ColumnValue<R> {}

    /** A moment; seconds since 1970 in a scrape, which has no sample where it is null. */
    record Time<R>(Function<R, @Nullable Instant> of) implements ColumnValue<R> {}

    /**
     * Whole numbers by a word that says what they count. A scrape has a sample for each, with the word as its last
     * label.
     *
     * @param isSparse whether JSON leaves out what never happened
     */
    record Counts<R>(Function<R, Map<String, Long>> of, boolean isSparse) implements ColumnValue<R> {}

    /** A distribution. Scrapes have it; JSON has quantiles, in columns of their own. */
    record Distribution<R>(Function<R, Histogram> of) implements ColumnValue<R> {}

    /** A row of another relation inside this one; null if there is none. */
    record Part<R, P>(Relation<P> relation, Function<R, @Nullable P> of) implements ColumnValue<R> {}

    /** Rows of another relation inside this one. */
    record Rows<R, P>(Relation<P> relation, Function<R, List<P>> of) implements ColumnValue<R> {}

    /**
     * A list of texts, of numbers, or of records whose components JSON shows as they are.
     *
     * @param item what each is
     * @param isOptional whether there may be none, which is null
     */
    record Items<R, T>(Class<T> item, Function<R, ? extends @Nullable List<T>> of, boolean isOptional)
            implements ColumnValue<R> {}

    /** What differs from row to row, by its name: texts and whole numbers, which JSON shows as they are. */
    record Fields<R>(Function<R, ? extends Map<String, Object>> of) implements ColumnValue<R> {}

    /** Words for people, made of the row's other cells; only tables of text have them. */
    record Words<R>(Function<RowCells, String> of, TextTable.Align align) implements ColumnValue<R> {}
}
