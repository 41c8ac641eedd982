package io.headgate.cli.coordination.expression;

import static org.projectnessie.cel.checker.Decls.Dyn;
import static org.projectnessie.cel.checker.Decls.Int;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.projectnessie.cel.checker.Decls;
import org.projectnessie.cel.common.types.Err;
import org.projectnessie.cel.common.types.ref.Val;
import org.projectnessie.cel.interpreter.functions.Overload;
import org.projectnessie.cel.relocated.com.google.api.expr.v1alpha1.Decl;
import org.projectnessie.cel.relocated.com.google.api.expr.v1alpha1.Type;

/** The functions that designs need and CEL lacks. None modifies its arguments. */
enum DesignFunction {
    GET,
    PUT,
    REMOVE,
    KEYS,
    VALUES,
    UNION,
    EXCEPT,
    SORT,
    DROP,
    SUM,
    MIN,
    MAX;

    static final Type LIST = Decls.newListType(Dyn);
    static final Type MAP = Decls.newMapType(Dyn, Dyn);

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    Decl declaration() {
        return Decls.newFunction(
                word(),
                switch (this) {
                    case GET -> Decls.newInstanceOverload(word(), List.of(MAP, Dyn, Dyn), Dyn);
                    case PUT -> Decls.newInstanceOverload(word(), List.of(MAP, Dyn, Dyn), MAP);
                    case REMOVE -> Decls.newInstanceOverload(word(), List.of(MAP, Dyn), MAP);
                    case KEYS, VALUES -> Decls.newInstanceOverload(word(), List.of(MAP), LIST);
                    case UNION, EXCEPT -> Decls.newInstanceOverload(word(), List.of(LIST, LIST), LIST);
                    case SORT -> Decls.newInstanceOverload(word(), List.of(LIST), LIST);
                    case DROP -> Decls.newInstanceOverload(word(), List.of(LIST, Int), LIST);
                    case SUM -> Decls.newInstanceOverload(word(), List.of(LIST), Int);
                    case MIN, MAX -> Decls.newOverload(word(), List.of(Dyn, Dyn), Dyn);
                });
    }

    Overload implementation(EvaluationMeter meter) {
        return Overload.overload(
                word(),
                null,
                only -> call(meter, only),
                (first, second) -> call(meter, first, second),
                all -> call(meter, all));
    }

    Val call(EvaluationMeter meter, Val... arguments) {
        try {
            return CelValues.toCel(
                    apply(Arrays.stream(arguments).map(meter::read).toList()));
        } catch (ExpressionException e) {
            return Err.newErr("%s: %s", word(), e.problem());
        }
    }

    private Object apply(List<Object> arguments) {
        Object first = arguments.getFirst();
        Object last = arguments.getLast();
        return switch (this) {
            case GET -> map(first).getOrDefault(arguments.get(1), last);
            case PUT -> {
                SortedMap<Object, Object> map = map(first);
                map.put(key(arguments.get(1)), last);
                yield map;
            }
            case REMOVE -> {
                SortedMap<Object, Object> map = map(first);
                map.remove(last);
                yield map;
            }
            case KEYS -> List.copyOf(map(first).keySet());
            case VALUES -> List.copyOf(map(first).values());
            case UNION ->
                Stream.concat(list(first).stream(), list(last).stream())
                        .distinct()
                        .sorted(CelValues.ORDER)
                        .toList();
            case EXCEPT -> {
                List<Object> rest = list(first);
                rest.removeAll(new HashSet<>(list(last)));
                yield rest;
            }
            case SORT -> list(first).stream().sorted(CelValues.ORDER).toList();
            case DROP -> {
                if (number(last) < 0) {
                    throw wrong(last, "0 or more");
                }
                yield list(first).stream().skip(number(last)).toList();
            }
            case SUM -> sum(list(first));
            case MIN -> compareAlike(first, last) <= 0 ? first : last;
            case MAX -> compareAlike(first, last) >= 0 ? first : last;
        };
    }

    private static long sum(List<Object> numbers) {
        try {
            return numbers.stream().mapToLong(DesignFunction::number).reduce(0, Math::addExact);
        } catch (ArithmeticException _) {
            throw ExpressionException.of("integer overflow");
        }
    }

    private static int compareAlike(Object one, Object other) {
        if (!CelValues.typeName(one).equals(CelValues.typeName(other))) {
            throw wrong(other, CelValues.typeName(one));
        }
        return CelValues.ORDER.compare(one, other);
    }

    private static Object key(Object value) {
        if (value instanceof List || value instanceof Map) {
            throw wrong(value, "a key of type bool, int or string");
        }
        return value;
    }

    private static long number(Object value) {
        if (value instanceof Long number) {
            return number;
        }
        throw wrong(value, "int");
    }

    /** Returns a copy. */
    private static List<Object> list(Object value) {
        if (value instanceof List<?> list) {
            return new ArrayList<>(list);
        }
        throw wrong(value, "list");
    }

    /** Returns a copy. */
    private static SortedMap<Object, Object> map(Object value) {
        if (value instanceof Map<?, ?> map) {
            SortedMap<Object, Object> copy = CelValues.newMap();
            copy.putAll(map);
            return copy;
        }
        throw wrong(value, "map");
    }

    private static ExpressionException wrong(Object value, String expected) {
        return ExpressionException.of(CelValues.text(value) + " (expected: " + expected + ")");
    }
}
