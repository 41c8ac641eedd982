package io.headgate.cli.coordination.expression;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.projectnessie.cel.common.types.BoolT;
import org.projectnessie.cel.common.types.Err;
import org.projectnessie.cel.common.types.IntT;
import org.projectnessie.cel.common.types.IteratorT;
import org.projectnessie.cel.common.types.ListT;
import org.projectnessie.cel.common.types.MapT;
import org.projectnessie.cel.common.types.StringT;
import org.projectnessie.cel.common.types.ref.Val;

/**
 * Converts cel-java's values to plain ones, and limits the work of one evaluation by counting what it converts.
 * cel-java has no such limit. Confined to one expression.
 */
final class EvaluationMeter {
    private static final int MAX_STEPS = 1_000_000;

    /** Keeps the recursion over values within the stack. */
    private static final int MAX_DEPTH = 100;

    private int steps;
    private int size;

    /** Remembered, because cel-java turns exceptions into error values, which {@code ||} and {@code &&} can discard. */
    private @Nullable ExpressionException exceeded;

    void reset() {
        steps = 0;
        exceeded = null;
    }

    /** @throws ExpressionException if the evaluation has exceeded a limit */
    void check() {
        if (exceeded != null) {
            throw exceeded;
        }
    }

    /** @throws ExpressionException for an error value, a value of an unsupported type, or an exceeded limit */
    Object read(Val value) {
        size = 0;
        return read(value, 0);
    }

    private Object read(Val value, int depth) {
        charge(value instanceof StringT ? CelValues.size(value.value()) : 1, depth);
        return switch (value) {
            case BoolT _ -> value.booleanValue();
            case IntT _ -> value.intValue();
            case StringT _ -> value.value();
            case ListT list -> {
                var items = new ArrayList<Object>();
                for (IteratorT each = list.iterator(); each.hasNext().booleanValue(); ) {
                    items.add(read(each.next(), depth + 1));
                }
                yield List.copyOf(items);
            }
            case MapT map -> {
                var entries = CelValues.newMap();
                for (IteratorT keys = map.iterator(); keys.hasNext().booleanValue(); ) {
                    Val key = keys.next();
                    entries.put(read(key, depth + 1), read(map.get(key), depth + 1));
                }
                yield entries;
            }
            case Err _ -> throw ExpressionException.of(plain(String.valueOf(value.value())));
            default ->
                throw ExpressionException.of(
                        "a value of type " + value.type().typeName() + " (expected: bool, int, string, list or map)");
        };
    }

    /** Rewrites the values in a message of cel-java, such as <code>string{a}</code>, as literals. */
    private static String plain(String message) {
        return message.replaceAll("string\\{(.*)}", "'$1'").replaceAll("(?:int|bool)\\{(.*?)}", "$1");
    }

    private void charge(int elements, int depth) {
        check();
        steps += elements;
        size += elements;
        if (steps > MAX_STEPS) {
            exceeded = ExpressionException.limit("the expression takes more than " + MAX_STEPS + " steps");
        } else if (size > CelValues.MAX_SIZE) {
            exceeded = ExpressionException.limit("a value has more than " + CelValues.MAX_SIZE + " elements");
        } else if (depth > MAX_DEPTH) {
            exceeded = ExpressionException.limit("a value has more than " + MAX_DEPTH + " levels");
        }
        check();
    }
}
