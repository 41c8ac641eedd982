package io.headgate.telemetry;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The single definition of one value that operators see: its name, help text, type and outputs. Immutable.
 *
 * @param <R> the objects that are rows
 * @param name its key in JSON, which never changes its meaning
 * @param help what it says, for people: one sentence or two, on one line
 * @param value its type, and how a row gives it
 * @param appearances where it is shown besides JSON
 */
public record StatusColumn<R>(String name, String help, ColumnValue<R> value, List<ColumnOutput> appearances) {
    public StatusColumn {
        appearances = List.copyOf(appearances);
    }

    private static <R> StatusColumn<R> of(String name, String help, ColumnValue<R> value, ColumnOutput... appearances) {
        return new StatusColumn<>(name, help, value, List.of(appearances));
    }

    public static <R> StatusColumn<R> text(
            String name, String help, Function<R, String> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Text<>(of, List.of(), /* isOptional= */ false), appearances);
    }

    /** Text that is one of {@code words}. */
    public static <R> StatusColumn<R> word(
            String name, String help, List<String> words, Function<R, String> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Text<>(of, words, /* isOptional= */ false), appearances);
    }

    /** Text that may be null. */
    public static <R> StatusColumn<R> optionalText(
            String name, String help, Function<R, @Nullable String> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Text<>(of, List.of(), /* isOptional= */ true), appearances);
    }

    /** A list of texts, of numbers, or of records that JSON shows as they are. */
    public static <R, T> StatusColumn<R> items(
            String name, String help, Class<T> item, Function<R, List<T>> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Items<>(item, of, /* isOptional= */ false), appearances);
    }

    /** As {@link #items}; null where nobody knows. */
    public static <R, T> StatusColumn<R> optionalItems(
            String name, String help, Class<T> item, Function<R, @Nullable List<T>> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Items<>(item, of, /* isOptional= */ true), appearances);
    }

    /** What differs from row to row, by its name: texts and whole numbers, for programs. */
    public static <R> StatusColumn<R> fields(
            String name, String help, Function<R, ? extends Map<String, Object>> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Fields<>(of), appearances);
    }

    public static <R> StatusColumn<R> flag(String name, String help, Predicate<R> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Flag<>(of), appearances);
    }

    /** How many there are, or were. */
    public static <R> StatusColumn<R> count(
            String name, String help, ToLongFunction<R> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Count<>(of, ColumnUnit.NONE), appearances);
    }

    /** As {@link #count}, of what is not known everywhere. */
    public static <R> StatusColumn<R> optionalCount(
            String name, String help, Function<R, @Nullable Long> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.OptionalCount<>(of, ColumnUnit.NONE), appearances);
    }

    public static <R> StatusColumn<R> bytes(
            String name, String help, ToLongFunction<R> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Count<>(of, ColumnUnit.BYTES), appearances);
    }

    /** As {@link #bytes}, of what is not known everywhere. */
    public static <R> StatusColumn<R> optionalBytes(
            String name, String help, Function<R, @Nullable Long> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.OptionalCount<>(of, ColumnUnit.BYTES), appearances);
    }

    /** Milliseconds; 0 if nobody knows. Scrapes have seconds. */
    public static <R> StatusColumn<R> millis(
            String name, String help, ToDoubleFunction<R> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Decimal<>(of, ColumnUnit.MILLIS), appearances);
    }

    public static <R> StatusColumn<R> seconds(
            String name, String help, ToDoubleFunction<R> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Decimal<>(of, ColumnUnit.SECONDS), appearances);
    }

    /** A number without a unit, such as a rate. */
    public static <R> StatusColumn<R> decimal(
            String name, String help, ToDoubleFunction<R> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Decimal<>(of, ColumnUnit.NONE), appearances);
    }

    /** A part of something, 0 to 100. Scrapes have 0 to 1. */
    public static <R> StatusColumn<R> percent(
            String name, String help, ToDoubleFunction<R> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Decimal<>(of, ColumnUnit.PERCENT), appearances);
    }

    public static <R> StatusColumn<R> time(
            String name, String help, Function<R, @Nullable Instant> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Time<>(of), appearances);
    }

    /** Counts by words, in the order of the map. */
    public static <R> StatusColumn<R> counts(
            String name, String help, Function<R, Map<String, Long>> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Counts<>(of, /* isSparse= */ false), appearances);
    }

    /** As {@link #counts}, for many words of which few ever happen: JSON has no zeros. */
    public static <R> StatusColumn<R> sparseCounts(
            String name, String help, Function<R, Map<String, Long>> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Counts<>(of, /* isSparse= */ true), appearances);
    }

    public static <R> StatusColumn<R> distribution(
            String name, String help, Function<R, Histogram> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Distribution<>(of), appearances);
    }

    /** An object inside the row. */
    public static <R, P> StatusColumn<R> part(
            String name, String help, Relation<P> relation, Function<R, @Nullable P> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Part<>(relation, of), appearances);
    }

    /** A list of objects inside the row. */
    public static <R, P> StatusColumn<R> rows(
            String name, String help, Relation<P> relation, Function<R, List<P>> of, ColumnOutput... appearances) {
        return of(name, help, new ColumnValue.Rows<>(relation, of), appearances);
    }

    /** Words made of a row's other cells: only the table for people has them. */
    public static <R> StatusColumn<R> words(String heading, Function<RowCells, String> of) {
        return of(heading, "", new ColumnValue.Words<>(of, TextTable.Align.LEFT), ColumnOutput.shown(heading));
    }

    /** A number made of a row's other cells: only the table for people has it. */
    public static <R> StatusColumn<R> number(String heading, Function<RowCells, ?> of) {
        return of(
                heading,
                "",
                new ColumnValue.Words<>(row -> String.valueOf(of.apply(row)), TextTable.Align.RIGHT),
                ColumnOutput.shown(heading));
    }

    /** As {@link #number(String, Function)}, but only in tables of rows of this kind. */
    public static <R> StatusColumn<R> number(String heading, RowFilter kind, Function<RowCells, ?> of) {
        StatusColumn<R> all = number(heading, of);
        return of(heading, "", all.value, ColumnOutput.shown(heading).of(kind));
    }

    /** The same, shown at more places. */
    public StatusColumn<R> and(ColumnOutput... more) {
        return new StatusColumn<>(
                name,
                help,
                value,
                Stream.concat(appearances.stream(), Stream.of(more)).toList());
    }

    boolean isInJson() {
        return !(value instanceof ColumnValue.Words<R> || value instanceof ColumnValue.Distribution<R>)
                && appearances.stream().noneMatch(ColumnOutput.NotInJson.class::isInstance);
    }

    Stream<ColumnOutput.InScrape> inScrape() {
        return appearances.stream()
                .filter(ColumnOutput.InScrape.class::isInstance)
                .map(ColumnOutput.InScrape.class::cast);
    }

    Stream<ColumnOutput.InText> inText() {
        return appearances.stream()
                .filter(ColumnOutput.InText.class::isInstance)
                .map(ColumnOutput.InText.class::cast);
    }
}
