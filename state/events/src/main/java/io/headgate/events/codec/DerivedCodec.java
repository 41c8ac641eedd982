package io.headgate.events.codec;

import static java.util.Objects.requireNonNull;

import io.headgate.events.PublicationOutcome;
import io.headgate.store.Bytes;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The binary format of a type, derived from its declaration. Thread-safe.
 *
 * <pre>
 * long, int            a number: zigzag (0, -1, 1, ...), then seven bits per byte, lowest first
 * boolean, enum        the number 0 or 1; the ordinal
 * Bytes, String        length · bytes, in UTF-8 for a string
 * Duration             seconds · nanoseconds
 * List                 size · elements
 * Optional, Nullable   0, or 1 · value
 * record               its components in order
 * sealed interface     tag · record
 * </pre>
 *
 * @param <T> the type
 */
public final class DerivedCodec<T> {
    private static final Map<Type, DerivedCodec<?>> DERIVED = new ConcurrentHashMap<>();

    /** The index is the tag. */
    private static final List<Class<?>> OUTCOMES = List.of(
            PublicationOutcome.Accepted.class,
            PublicationOutcome.UnknownTopic.class,
            PublicationOutcome.QuotaFull.class,
            PublicationOutcome.KeyReused.class);

    private final BiConsumer<ValueOutput, T> writer;
    private final Function<ValueInput, T> reader;

    private DerivedCodec(BiConsumer<ValueOutput, T> writer, Function<ValueInput, T> reader) {
        this.writer = writer;
        this.reader = reader;
    }

    /** Returns the codec of a type that consists of the listed ones. */
    public static <T> DerivedCodec<T> of(Class<T> type) {
        return ofType(type);
    }

    public byte[] encode(T value) {
        var output = new ValueOutput();
        write(output, value);
        return output.toArray();
    }

    /**
     * Decodes the remaining bytes of a buffer.
     *
     * @throws IllegalArgumentException if they are not exactly one value
     */
    public T decode(ByteBuffer bytes) {
        var input = new ValueInput(bytes);
        T value = read(input);
        input.end();
        return value;
    }

    void write(ValueOutput output, T value) {
        writer.accept(output, value);
    }

    T read(ValueInput input) {
        return reader.apply(input);
    }

    @SuppressWarnings("unchecked") // the caller names the type twice
    static <T> DerivedCodec<T> ofType(Type type) {
        DerivedCodec<?> codec = DERIVED.get(type);
        if (codec == null) {
            // Not computeIfAbsent, which must not be called recursively.
            codec = derive(type);
            DERIVED.put(type, codec);
        }
        return (DerivedCodec<T>) codec;
    }

    /** Returns the codec of a sealed interface. The index of a record in {@code variants} is its tag. */
    static DerivedCodec<Object> oneOf(List<Class<?>> variants) {
        return new DerivedCodec<>(
                (output, value) -> {
                    output.number(variants.indexOf(value.getClass()));
                    ofType(value.getClass()).write(output, value);
                },
                input -> ofType(variants.get(input.number("tag", 0, variants.size() - 1)))
                        .read(input));
    }

    private static DerivedCodec<?> derive(Type type) {
        return switch (type) {
            case ParameterizedType generic
            when generic.getRawType() == List.class -> list(ofType(generic.getActualTypeArguments()[0]));
            case ParameterizedType generic
            when generic.getRawType() == Optional.class -> optional(ofType(generic.getActualTypeArguments()[0]));
            case Class<?> plain when plain.isRecord() -> record(plain);
            case Class<?> plain when plain.isEnum() -> constant(List.of(plain.getEnumConstants()));
            default -> type == PublicationOutcome.class ? oneOf(OUTCOMES) : scalar(type);
        };
    }

    private static DerivedCodec<?> scalar(Type type) {
        if (type == long.class || type == Long.class) {
            return new DerivedCodec<Long>(ValueOutput::number, input -> input.number());
        } else if (type == int.class || type == Integer.class) {
            return new DerivedCodec<Integer>(
                    (output, value) -> output.number(value),
                    input -> input.number("number", Integer.MIN_VALUE, Integer.MAX_VALUE));
        } else if (type == boolean.class || type == Boolean.class) {
            return constant(List.of(false, true));
        } else if (type == Bytes.class) {
            return new DerivedCodec<Bytes>(ValueOutput::bytes, ValueInput::bytes);
        } else if (type == String.class) {
            return new DerivedCodec<String>(
                    (output, value) -> output.bytes(Bytes.of(value)),
                    input -> input.bytes().text());
        } else if (type == Duration.class) {
            return new DerivedCodec<Duration>(
                    (output, value) -> {
                        output.number(value.toSeconds());
                        output.number(value.toNanosPart());
                    },
                    input -> Duration.ofSeconds(input.number(), input.number("nanoseconds", 0, 999_999_999)));
        }
        throw new IllegalStateException("the type " + type.getTypeName() + " has no binary format");
    }

    private static DerivedCodec<Object> constant(List<?> values) {
        return new DerivedCodec<>(
                (output, value) -> output.number(values.indexOf(value)),
                input -> values.get(input.number("constant", 0, values.size() - 1)));
    }

    private static DerivedCodec<List<Object>> list(DerivedCodec<Object> element) {
        return new DerivedCodec<>(
                (output, values) -> {
                    output.number(values.size());
                    values.forEach(value -> element.write(output, value));
                },
                input -> {
                    int size = input.listSize();
                    List<Object> values = new ArrayList<>(size);
                    for (int i = 0; i < size; i++) {
                        values.add(element.read(input));
                    }
                    return Collections.unmodifiableList(values);
                });
    }

    private static DerivedCodec<Optional<Object>> optional(DerivedCodec<Object> present) {
        return new DerivedCodec<>(
                (output, value) -> {
                    output.number(value.isPresent() ? 1 : 0);
                    value.ifPresent(content -> present.write(output, content));
                },
                input -> input.number("presence", 0, 1) == 1 ? Optional.of(present.read(input)) : Optional.empty());
    }

    private static DerivedCodec<Object> record(Class<?> type) {
        Component[] components =
                Arrays.stream(type.getRecordComponents()).map(Component::new).toArray(Component[]::new);
        Constructor<?> constructor = reflect(() -> type.getDeclaredConstructor(Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new)));
        constructor.setAccessible(true);
        return new DerivedCodec<>(
                (output, value) -> {
                    for (Component component : components) {
                        component.write(output, value);
                    }
                },
                input -> {
                    var arguments = new @Nullable Object[components.length];
                    for (int i = 0; i < arguments.length; i++) {
                        arguments[i] = components[i].read(input);
                    }
                    return reflect(() -> constructor.newInstance(arguments));
                });
    }

    private static final class Component {
        private final Method accessor;
        private final boolean isNullable;
        private final DerivedCodec<Object> codec;

        Component(RecordComponent component) {
            accessor = component.getAccessor();
            accessor.setAccessible(true);
            isNullable = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
            codec = ofType(component.getGenericType());
        }

        void write(ValueOutput output, Object owner) {
            Object value = DerivedCodec.<@Nullable Object>reflect(() -> accessor.invoke(owner));
            if (isNullable) {
                output.number(value == null ? 0 : 1);
            }
            if (value != null || !isNullable) {
                codec.write(output, requireNonNull(value, accessor.getName()));
            }
        }

        @Nullable
        Object read(ValueInput input) {
            return isNullable && input.number("presence", 0, 1) == 0 ? null : codec.read(input);
        }
    }

    private interface ReflectiveCall<V extends @Nullable Object> {
        V call() throws ReflectiveOperationException;
    }

    private static <V extends @Nullable Object> V reflect(ReflectiveCall<V> call) {
        try {
            return call.call();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("a record of the event store must be plain data", e);
        }
    }
}
