package io.headgate.importer.match;

import java.util.List;

/** A condition that a route of Headgate can test. */
public sealed interface RequestCondition {

    /** Evaluates a condition on the path. Any other condition depends on the request. */
    default Truth onPath(KnownText path) {
        return switch (this) {
            case PathIs(var text) -> path.isEqualTo(text);
            case PathStartsWith(var prefix) -> path.startsWith(prefix);
            case PathMatches(var regex) -> regex.matches(path);
            case Unless(var excluded) ->
                switch (excluded.onPath(path)) {
                    case ALWAYS -> Truth.NEVER;
                    case NEVER -> Truth.ALWAYS;
                    case DEPENDS -> Truth.DEPENDS;
                };
            case AllOf(var conditions) -> {
                List<Truth> truths =
                        conditions.stream().map(each -> each.onPath(path)).toList();
                if (truths.contains(Truth.NEVER)) {
                    yield Truth.NEVER;
                }
                yield truths.contains(Truth.DEPENDS) ? Truth.DEPENDS : Truth.ALWAYS;
            }
            case MethodIn _, FieldIs _, KeyIs _, ClientIn _, ListenerIn _ -> Truth.DEPENDS;
        };
    }

    /** Whether the condition tests neither the path nor the listener. */
    default boolean isAboutHead() {
        return switch (this) {
            case MethodIn _, FieldIs _, KeyIs _, ClientIn _ -> true;
            case PathIs _, PathStartsWith _, PathMatches _, ListenerIn _ -> false;
            case Unless(var excluded) -> excluded.isAboutHead();
            case AllOf(var conditions) -> conditions.stream().allMatch(RequestCondition::isAboutHead);
        };
    }

    /** Returns the most that conditions which all hold reveal of the path. */
    static KnownText knownPath(Iterable<RequestCondition> conditions) {
        String longest = "/";
        for (RequestCondition condition : conditions) {
            if (condition instanceof PathIs(var text)) {
                return new KnownText(text, /* isComplete= */ true);
            }
            String start = switch (condition) {
                case PathStartsWith(var prefix) -> prefix;
                case PathMatches(var regex) -> regex.literalStart();
                default -> "";
            };
            longest = start.length() > longest.length() ? start : longest;
        }
        return new KnownText(longest, /* isComplete= */ false);
    }

    record PathIs(String path) implements RequestCondition {}

    record PathStartsWith(String prefix) implements RequestCondition {}

    record PathMatches(SearchRegex regex) implements RequestCondition {}

    record MethodIn(List<String> methods) implements RequestCondition {}

    /**
     * A condition on a header or a query parameter.
     *
     * @param section {@code headers} or {@code query}
     * @param isRegex whether {@code value} is a regular expression for the whole value
     */
    record FieldIs(String section, String name, String value, boolean isRegex) implements RequestCondition {}

    /**
     * An entry of {@code match} from which the importer deduces nothing.
     *
     * @param value as in an {@link io.headgate.importer.output.OutputMap}; it must not change afterwards
     */
    record KeyIs(String key, Object value) implements RequestCondition {}

    record ClientIn(List<String> networks) implements RequestCondition {}

    record ListenerIn(List<String> listeners) implements RequestCondition {}

    record AllOf(List<RequestCondition> conditions) implements RequestCondition {}

    record Unless(RequestCondition excluded) implements RequestCondition {}
}
