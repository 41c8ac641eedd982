package io.headgate.sql.function;

import io.headgate.sql.type.DataType;
import io.headgate.sql.value.SqlLocale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The arguments of one call, with their actual types. Defaults are filled in. Valid only during the call. */
public final class FunctionArguments {
    private final CallTypes types;
    private final @Nullable Object[] values;
    private final FunctionContext context;

    public FunctionArguments(CallTypes types, @Nullable Object[] values, FunctionContext context) {
        this.types = types;
        this.values = values;
        this.context = context;
    }

    public int size() {
        return values.length;
    }

    public boolean isNull(int index) {
        return values[index] == null;
    }

    public @Nullable Object value(int index) {
        return values[index];
    }

    /** Returns an argument that is not null. */
    public <T> T get(int index, Class<T> javaType) {
        return javaType.cast(Objects.requireNonNull(values[index]));
    }

    public String text(int index) {
        return get(index, String.class);
    }

    public int int4(int index) {
        return get(index, Integer.class);
    }

    public long int8(int index) {
        return get(index, Long.class);
    }

    public boolean bool(int index) {
        return get(index, Boolean.class);
    }

    /** Returns an argument's actual type. Only a parameter of type {@code "any"} can get {@code unknown}. */
    public DataType type(int index) {
        return types.arguments().get(index);
    }

    public CallTypes types() {
        return types;
    }

    /** Returns the locale of a function that was registered as {@link FunctionTableBuilder.Slot#collated}. */
    public SqlLocale locale() {
        return types.isCollatedC() ? SqlLocale.C : context.locale();
    }

    public FunctionContext context() {
        return context;
    }
}
