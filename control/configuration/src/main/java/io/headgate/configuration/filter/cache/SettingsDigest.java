package io.headgate.configuration.filter.cache;

import io.headgate.base.Sha256;
import io.headgate.configuration.model.CidrBlock;
import io.headgate.configuration.template.TemplateConfig;
import io.headgate.http.TextRegex;
import io.headgate.proxy.message.CidrSet;
import io.headgate.proxy.template.Template;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A SHA-256 digest of configured values that is the same in every process. Unlike {@code toString}, its text of a value
 * is unambiguous, covers the entries of maps, and does not depend on the iteration order of a set. It visits all
 * components of a record, so that a new setting cannot be forgotten. Not thread-safe.
 */
final class SettingsDigest {
    private static final ClassValue<List<Method>> ACCESSORS = new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
            return Arrays.stream(type.getRecordComponents())
                    .map(RecordComponent::getAccessor)
                    .toList();
        }
    };

    private final StringBuilder text = new StringBuilder();

    /** @throws IllegalArgumentException if the value contains a type that has no stable text */
    SettingsDigest add(@Nullable Object value) {
        text.append(encoded(value));
        return this;
    }

    /** Returns the first 64 bits of the digest. */
    long firstBits() {
        return ByteBuffer.wrap(Sha256.of(text.toString())).getLong();
    }

    private static String encoded(@Nullable Object value) {
        return switch (value) {
            case null -> "-";
            case String string -> "'" + string.length() + ":" + string;
            case Boolean _, Integer _, Duration _, Path _, CidrBlock _, TextRegex _ -> encoded(value.toString());
            case Enum<?> constant -> encoded(constant.name());
            case Template template -> encoded(template.definition());
            case TemplateConfig template -> encoded(template.compile());
            case CidrSet networks ->
                encoded(IntStream.range(0, networks.size())
                        .mapToObj(networks::network)
                        .toList());
            case List<?> list -> list.stream().map(SettingsDigest::encoded).collect(Collectors.joining("", "[", "]"));
            case Set<?> set -> unordered(set);
            case Map<?, ?> map -> unordered(map.entrySet());
            case Map.Entry<?, ?> entry -> encoded(entry.getKey()) + encoded(entry.getValue());
            case Record settings -> components(settings);
            default -> throw new IllegalArgumentException(value.getClass() + " (expected: a type with a stable text)");
        };
    }

    private static String unordered(Collection<?> items) {
        return items.stream().map(SettingsDigest::encoded).sorted().collect(Collectors.joining("", "{", "}"));
    }

    private static String components(Record settings) {
        var out = new StringBuilder("(").append(encoded(settings.getClass().getSimpleName()));
        for (Method accessor : ACCESSORS.get(settings.getClass())) {
            try {
                out.append(encoded(accessor.invoke(settings)));
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException(accessor + " (expected: a component of a public record)", e);
            }
        }
        return out.append(')').toString();
    }
}
