package io.headgate.configuration.objects;

import io.headgate.base.Json;
import io.headgate.configuration.yaml.JsonLineParser;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.configuration.yaml.YamlNode.Member;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlNode.Sequence;
import io.headgate.configuration.yaml.YamlReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * Splits a configuration document into its objects, such as single pools and hosts, and joins them again. Stateless.
 */
public final class ConfigObjects {

    private ConfigObjects() {}

    /**
     * Splits a document into its objects, each with its source position. A section that should be a mapping of named
     * objects but is not becomes a single object, which the configuration reader later rejects.
     */
    public static SortedMap<ConfigObjectId, Member> split(Mapping document) {
        SortedMap<ConfigObjectId, Member> objects = new TreeMap<>();
        document.members().forEach((kind, member) -> {
            if (ConfigObjectId.NAMED.contains(kind) && member.value() instanceof Mapping entries) {
                entries.members().forEach((name, entry) -> objects.put(new ConfigObjectId(kind, name), entry));
            } else {
                objects.put(new ConfigObjectId(kind, ""), member);
            }
        });
        return objects;
    }

    /** The document that has these objects. They keep their places. */
    public static Mapping join(SourcePosition at, SortedMap<ConfigObjectId, Member> objects) {
        var document = new LinkedHashMap<String, Member>();
        objects.forEach((id, member) -> {
            if (id.name().isEmpty()) {
                document.put(id.kind(), member);
            } else {
                Member kind = document.computeIfAbsent(
                        id.kind(), _ -> new Member(at, new Mapping(at, new LinkedHashMap<>())));
                ((Mapping) kind.value()).members().put(id.name(), member);
            }
        });
        return new Mapping(at, document);
    }

    /** An object as one line of JSON, which YAML can read, too. */
    public static String text(YamlNode node) {
        return Json.line(plain(node));
    }

    /**
     * Reads what {@link #text} wrote.
     *
     * @param name what problems call it
     * @throws IllegalStateException if it is something else
     */
    public static Member member(String name, String text) {
        try {
            YamlNode node = JsonLineParser.read(name, text);
            return new Member(node.at(), node);
        } catch (JacksonException _) {
            return yaml(name, text);
        }
    }

    /** Parses text that is not JSON, as another tool may write it, as YAML. Throws with the problems if that fails. */
    private static Member yaml(String name, String text) {
        var problems = new ProblemCollector();
        YamlNode node = YamlReader.read(name, text, problems);
        if (node == null || problems.refused()) {
            throw new IllegalStateException(name + ": not an object of a configuration: " + problems.sorted());
        }
        return new Member(node.at(), node);
    }

    /** Maps, lists, text, numbers, booleans and nulls, as JSON has them. */
    public static @Nullable Object plain(YamlNode node) {
        return switch (node) {
            case Mapping mapping -> {
                Map<String, @Nullable Object> map = new LinkedHashMap<>();
                mapping.members().forEach((key, member) -> map.put(key, plain(member.value())));
                yield map;
            }
            case Sequence sequence -> {
                List<@Nullable Object> list = new ArrayList<>();
                sequence.items().forEach(item -> list.add(plain(item)));
                yield list;
            }
            case Scalar scalar -> plain(scalar);
        };
    }

    private static @Nullable Object plain(Scalar scalar) {
        String text = scalar.text();
        return switch (scalar.kind()) {
            case NULL -> null;
            case BOOLEAN -> text.toLowerCase(Locale.ROOT).equals("true");
            case INTEGER -> integer(text);
            case DECIMAL -> decimal(text);
            case TEXT -> text;
        };
    }

    /**
     * Octal and hexadecimal numbers mean nothing in a configuration, and stay what they are: text that no number is.
     */
    private static Object integer(String text) {
        return text.startsWith("0x") || text.startsWith("0o") ? text : new BigInteger(text);
    }

    private static Object decimal(String text) {
        try {
            return new BigDecimal(text);
        } catch (NumberFormatException _) {
            return text; // .inf and .nan
        }
    }
}
