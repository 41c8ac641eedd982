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
 * A figure, written down once. Immutable.
 *
 * @param <R> the objects that are rows
 * @param name its key in JSON, which never changes its meaning
 * @param help what it says, for people: one sentence or two, on one line
 * @param value its type, and how a row gives it
 * @param appearances where it is shown besides JSON
 */
public record Column<R>(String name, String help, Value<R> value, List<Appearance> appearances) {
    public Column {
        appearances = List.copyOf(appearances);
    }

    private static <R> Column<R> of(String name, String help, Value<R> value, Appearance... appearances) {
        return new Column<>(name, help, value, List.of(appearances));
    }

    public static <R> Column<R> text(String name, String help, Function<R, String> of, Appearance... appearances) {
        return of(name, help, new Value.Text<>(of, List.of(), /* isOptional= */ false), appearances);
    }

    /** Text that is one of {@code words}. */
    public static <R> Column<R> word(
            String name, String help, List<String> words, Function<R, String> of, Appearance... appearances) {
        return of(name, help, new Value.Text<>(of, words, /* isOptional= */ false), appearances);
    }

    /** Text that may be null. */
    public static <R> Column<R> optionalText(
            String name, String help, Function<R, @Nullable String> of, Appearance... appearances) {
        return of(name, help, new Value.Text<>(of, List.of(), /* isOptional= */ true), appearances);
    }

    /** A list of texts, of numbers, or of records that JSON shows as they are. */
    public static <R, T> Column<R> items(
            String name, String help, Class<T> item, Function<R, List<T>> of, Appearance... appearances) {
        return of(name, help, new Value.Items<>(item, of, /* isOptional= */ false), appearances);
    }

    /** As {@link #items}; null where nobody knows. */
    public static <R, T> Column<R> optionalItems(
            String name, String help, Class<T> item, Function<R, @Nullable List<T>> of, Appearance... appearances) {
        return of(name, help, new Value.Items<>(item, of, /* isOptional= */ true), appearances);
    }

    /** What differs from row to row, by its name: texts and whole numbers, for programs. */
    public static <R> Column<R> fields(
            String name, String help, Function<R, ? extends Map<String, Object>> of, Appearance... appearances) {
        return of(name, help, new Value.Fields<>(of), appearances);
    }

    public static <R> Column<R> flag(String name, String help, Predicate<R> of, Appearance... appearances) {
        return of(name, help, new Value.Flag<>(of), appearances);
    }

    /** How many there are, or were. */
    public static <R> Column<R> count(String name, String help, ToLongFunction<R> of, Appearance... appearances) {
        return of(name, help, new Value.Count<>(of, Unit.NONE), appearances);
    }

    /** As {@link #count}, of what is not known everywhere. */
    public static <R> Column<R> optionalCount(
            String name, String help, Function<R, @Nullable Long> of, Appearance... appearances) {
        return of(name, help, new Value.OptionalCount<>(of, Unit.NONE), appearances);
    }

    public static <R> Column<R> bytes(String name, String help, ToLongFunction<R> of, Appearance... appearances) {
        return of(name, help, new Value.Count<>(of, Unit.BYTES), appearances);
    }

    /** As {@link #bytes}, of what is not known everywhere. */
    public static <R> Column<R> optionalBytes(
            String name, String help, Function<R, @Nullable Long> of, Appearance... appearances) {
        return of(name, help, new Value.OptionalCount<>(of, Unit.BYTES), appearances);
    }

    /** Milliseconds; 0 if nobody knows. Scrapes have seconds. */
    public static <R> Column<R> millis(String name, String help, ToDoubleFunction<R> of, Appearance... appearances) {
        return of(name, help, new Value.Decimal<>(of, Unit.MILLIS), appearances);
    }

    public static <R> Column<R> seconds(String name, String help, ToDoubleFunction<R> of, Appearance... appearances) {
        return of(name, help, new Value.Decimal<>(of, Unit.SECONDS), appearances);
    }

    /** A part of something, 0 to 100. Scrapes have 0 to 1. */
    public static <R> Column<R> percent(String name, String help, ToDoubleFunction<R> of, Appearance... appearances) {
        return of(name, help, new Value.Decimal<>(of, Unit.PERCENT), appearances);
    }

    public static <R> Column<R> time(
            String name, String help, Function<R, @Nullable Instant> of, Appearance... appearances) {
        return of(name, help, new Value.Time<>(of), appearances);
    }

    /** Counts by words, in the order of the map. */
    public static <R> Column<R> counts(
            String name, String help, Function<R, Map<String, Long>> of, Appearance... appearances) {
        return of(name, help, new Value.Counts<>(of, /* isSparse= */ false), appearances);
    }

    /** As {@link #counts}, for many words of which few ever happen: JSON has no zeros. */
    public static <R> Column<R> sparseCounts(
            String name, String help, Function<R, Map<String, Long>> of, Appearance... appearances) {
        return of(name, help, new Value.Counts<>(of, /* isSparse= */ true), appearances);
    }

    public static <R> Column<R> distribution(
            String name, String help, Function<R, Histogram> of, Appearance... appearances) {
        return of(name, help, new Value.Distribution<>(of), appearances);
    }

    /** An object inside the row. */
    public static <R, P> Column<R> part(
            String name, String help, Relation<P> relation, Function<R, @Nullable P> of, Appearance... appearances) {
        return of(name, help, new Value.Part<>(relation, of), appearances);
    }

    /** A list of objects inside the row. */
    public static <R, P> Column<R> rows(
            String name, String help, Relation<P> relation, Function<R, List<P>> of, Appearance... appearances) {
        return of(name, help, new Value.Rows<>(relation, of), appearances);
    }

    /** Words made of a row's other cells: only the table for people has them. */
    public static <R> Column<R> words(String heading, Function<Cells, String> of) {
        return of(heading, "", new Value.Words<>(of, TextTable.Align.LEFT), Appearance.shown(heading));
    }

    /** A number made of a row's other cells: only the table for people has it. */
    public static <R> Column<R> number(String heading, Function<Cells, ?> of) {
        return of(
                heading,
                "",
                new Value.Words<>(row -> String.valueOf(of.apply(row)), TextTable.Align.RIGHT),
                Appearance.shown(heading));
    }

    /** As {@link #number(String, Function)}, but only in tables of rows of this kind. */
    public static <R> Column<R> number(String heading, RowKind kind, Function<Cells, ?> of) {
        Column<R> all = number(heading, of);
        return of(heading, "", all.value, Appearance.shown(heading).of(kind));
    }

    /** The same, shown at more places. */
    public Column<R> and(Appearance... more) {
        return new Column<>(
                name,
                help,
                value,
                Stream.concat(appearances.stream(), Stream.of(more)).toList());
    }

    boolean isInJson() {
        return !(value instanceof Value.Words<R> || value instanceof Value.Distribution<R>)
                && appearances.stream().noneMatch(Appearance.NotInJson.class::isInstance);
    }

    Stream<Appearance.InScrape> inScrape() {
        return appearances.stream()
                .filter(Appearance.InScrape.class::isInstance)
                .map(Appearance.InScrape.class::cast);
    }

    Stream<Appearance.InText> inText() {
        return appearances.stream().filter(Appearance.InText.class::isInstance).map(Appearance.InText.class::cast);
    }
}
