package io.headgate.cli.coordination.expression;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.projectnessie.cel.common.types.IntT;
import org.projectnessie.cel.common.types.ListT;
import org.projectnessie.cel.common.types.MapT;
import org.projectnessie.cel.common.types.StringT;
import org.projectnessie.cel.common.types.Types;
import org.projectnessie.cel.common.types.pb.DefaultTypeAdapter;
import org.projectnessie.cel.common.types.ref.Val;

/**
 * Operations on the values of expressions. A value is a {@code Boolean}, a {@code Long}, a {@code String}, a
 * {@code List} of values, or a map from {@link #newMap}. Values are never modified, and compare with {@code equals}.
 */
public final class CelValues {
    /** The largest {@link #size} of a value. */
    public static final int MAX_SIZE = 10_000;

    static final Comparator<Object> ORDER = CelValues::compare;

    private static final int CHARACTERS_PER_ELEMENT = 16;

    private CelValues() {}

    /** Returns a map whose order depends only on its keys, so that equal states behave equally. */
    public static SortedMap<Object, Object> newMap() {
        return new TreeMap<>(ORDER);
    }

    /** Returns the name of the value's type in CEL. */
    public static String typeName(Object value) {
        return switch (value) {
            case Boolean _ -> "bool";
            case Long _ -> "int";
            case String _ -> "string";
            case List<?> _ -> "list";
            default -> "map";
        };
    }

    /** Counts the value and everything in it. */
    public static int size(Object value) {
        return switch (value) {
            case String text -> 1 + text.length() / CHARACTERS_PER_ELEMENT;
            case List<?> list -> 1 + list.stream().mapToInt(CelValues::size).sum();
            case Map<?, ?> map ->
                1
                        + map.entrySet().stream()
                                .mapToInt(entry -> size(entry.getKey()) + size(entry.getValue()))
                                .sum();
            default -> 1;
        };
    }

    /** Returns the value as a CEL literal. */
    public static String text(Object value) {
        return switch (value) {
            case String text -> "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
            case List<?> list -> list.stream().map(CelValues::text).collect(Collectors.joining(", ", "[", "]"));
            case Map<?, ?> map ->
                map.entrySet().stream()
                        .map(entry -> text(entry.getKey()) + ": " + text(entry.getValue()))
                        .collect(Collectors.joining(", ", "{", "}"));
            default -> value.toString();
        };
    }

    /** Returns variables in the form {@code a = 1, b = 'x'}. */
    public static String assignments(Map<String, Object> variables) {
        return variables.entrySet().stream()
                .map(variable -> variable.getKey() + " = " + text(variable.getValue()))
                .collect(Collectors.joining(", "));
    }

    private static int compare(Object one, Object other) {
        int byType = typeName(one).compareTo(typeName(other));
        if (byType != 0) {
            return byType;
        }
        return switch (one) {
            case Boolean flag -> flag.compareTo((Boolean) other);
            case Long number -> number.compareTo((Long) other);
            case String text -> text.compareTo((String) other);
            case List<?> list -> compareLists(list, (List<?>) other);
            default -> compareLists(entries((Map<?, ?>) one), entries((Map<?, ?>) other));
        };
    }

    private static int compareLists(List<?> one, List<?> other) {
        for (int i = 0; i < Math.min(one.size(), other.size()); i++) {
            int difference = compare(one.get(i), other.get(i));
            if (difference != 0) {
                return difference;
            }
        }
        return Integer.compare(one.size(), other.size());
    }

    private static List<?> entries(Map<?, ?> map) {
        return map.entrySet().stream()
                .map(entry -> List.of(entry.getKey(), entry.getValue()))
                .toList();
    }

    static Val toCel(Object value) {
        return switch (value) {
            case Boolean flag -> Types.boolOf(flag);
            case Long number -> IntT.intOf(number);
            case String text -> StringT.stringOf(text);
            case List<?> list ->
                ListT.newValArrayList(
                        DefaultTypeAdapter.Instance,
                        list.stream().map(CelValues::toCel).toArray(Val[]::new));
            default -> {
                var entries = new LinkedHashMap<Val, Val>();
                ((Map<?, ?>) value).forEach((key, entry) -> entries.put(toCel(key), toCel(entry)));
                yield MapT.newWrappedMap(DefaultTypeAdapter.Instance, entries);
            }
        };
    }
}
