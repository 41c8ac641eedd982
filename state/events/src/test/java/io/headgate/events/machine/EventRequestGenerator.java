package io.headgate.events.machine;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;

import io.headgate.property.TestCase;
import io.headgate.store.Bytes;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Draws any command or query. Most values are small, so that they name what exists; the others are extreme. */
final class EventRequestGenerator {
    private final TestCase tc;

    EventRequestGenerator(TestCase tc) {
        this.tc = tc;
    }

    <T> T draw(Class<T> type) {
        return type.cast(value(type));
    }

    private Object value(Type type) {
        if (type instanceof ParameterizedType list) {
            return IntStream.range(0, tc.draw(sampledFrom(1, 1, 2, 0)))
                    .mapToObj(_ -> value(list.getActualTypeArguments()[0]))
                    .toList();
        }
        var plain = (Class<?>) type;
        if (plain.isSealed()) {
            return value(tc.draw(sampledFrom(List.of(plain.getPermittedSubclasses()))));
        }
        if (plain.isEnum()) {
            return tc.draw(sampledFrom(List.of(plain.getEnumConstants())));
        }
        return plain.isRecord() ? record(plain) : scalar(plain.getSimpleName());
    }

    private Object scalar(String type) {
        boolean isExtreme = tc.draw(booleans(0.1));
        long number = isExtreme ? tc.draw(sampledFrom(-1L, Long.MIN_VALUE, Long.MAX_VALUE)) : tc.draw(integers(0, 5));
        String text = isExtreme ? tc.draw(sampledFrom("", "é".repeat(600))) : tc.draw(sampledFrom("own", "kafka", "a"));
        return switch (type) {
            case "long", "Long" -> Long.valueOf(number);
            case "int", "Integer" -> Integer.valueOf(Math.clamp(number, Integer.MIN_VALUE, Integer.MAX_VALUE));
            case "boolean" -> Boolean.valueOf(number % 2 == 1);
            case "Duration" -> Duration.ofSeconds(number);
            case "Bytes" -> Bytes.of(text);
            default -> text;
        };
    }

    private Object record(Class<?> type) {
        List<RecordComponent> components = Arrays.asList(type.getRecordComponents());
        try {
            return type.getConstructor(
                            components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new))
                    .newInstance(components.stream()
                            .map(each -> value(each.getGenericType()))
                            .toArray());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(type.getName(), e);
        }
    }
}
