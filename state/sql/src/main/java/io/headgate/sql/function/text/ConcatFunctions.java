package io.headgate.sql.function.text;

import static io.headgate.sql.type.Types.ANY;
import static io.headgate.sql.type.Types.ANYNONARRAY;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.function.Accumulator;
import io.headgate.sql.function.CallTypes;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionContext;
import io.headgate.sql.function.FunctionTableBuilder;
import org.jspecify.annotations.Nullable;

/** The functions that join strings. */
final class ConcatFunctions {
    private ConcatFunctions() {}

    static void register(FunctionTableBuilder table) {
        table.operator("||", TEXT, TEXT).binary(TextLimit::concat);
        table.operator("||", TEXT, ANYNONARRAY)
                .general(call ->
                        TextLimit.concat(call.text(0), TextArgument.of(call, 1).cast()));
        table.operator("||", ANYNONARRAY, TEXT)
                .general(call -> TextLimit.concat(TextArgument.of(call, 0).cast(), call.text(1)));
        table.function("concat", ANY).general(call -> join(call, "", 0));
        table.function("concat_ws", TEXT, ANY).general(call -> call.isNull(0) ? null : join(call, call.text(0), 1));
        FunctionBody.General format = call -> call.isNull(0)
                ? null
                : new FormatTemplate(call.text(0), TextArgument.variadic(call, 1), call.context()).expand();
        table.function("format", TEXT).general(format);
        table.function("format", TEXT, ANY).general(format);
        for (StringKind kind : StringKind.values()) {
            table.function("string_agg", kind.type(), kind.type()).aggregateWithNulls(call -> new Joiner(kind, call));
        }
    }

    private static @Nullable String join(FunctionArguments call, String separator, int first) {
        if (call.types().isVariadicArray() && call.isNull(first)) {
            return null;
        }
        var result = new StringBuilder();
        String before = "";
        for (TextArgument argument : TextArgument.variadic(call, first)) {
            call.context().checkCancelled();
            if (!argument.isNull()) {
                TextLimit.append(result, before);
                TextLimit.append(result, argument.output());
                before = separator;
            }
        }
        return result.toString();
    }

    /** The state of {@code string_agg}. Each value but the first is preceded by the delimiter of its own row. */
    private static final class Joiner implements Accumulator {
        private final StringKind kind;
        private final CallTypes types;
        private final FunctionContext context;
        private final StringBuilder joined = new StringBuilder();
        private boolean hasValue;

        Joiner(StringKind kind, FunctionArguments call) {
            this.kind = kind;
            types = call.types();
            context = call.context();
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            var row = new FunctionArguments(types, arguments, context);
            if (row.isNull(0)) {
                return;
            }
            if (hasValue && !row.isNull(1)) {
                append(kind.read(row, 1));
            }
            append(kind.read(row, 0));
            hasValue = true;
        }

        private void append(String text) {
            context.reserve((long) text.length() * Character.BYTES);
            TextLimit.append(joined, text);
        }

        @Override
        public @Nullable Object result() {
            return hasValue ? kind.value(joined.toString()) : null;
        }
    }
}
