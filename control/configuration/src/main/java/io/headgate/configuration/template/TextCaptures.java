package io.headgate.configuration.template;

import io.headgate.configuration.model.MatchConfig;
import io.headgate.configuration.model.MatchConfig.TextMatch;
import io.headgate.http.TextRegex;
import io.headgate.proxy.template.LookupMap;
import io.headgate.proxy.template.Template;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The named groups of {@code match.text}. Each becomes a map with the condition's template as its key and one pattern,
 * so it is escaped and checked like any group of a map. Stateless.
 */
final class TextCaptures {
    private TextCaptures() {}

    static List<String> names(@Nullable MatchConfig match) {
        return match == null
                ? List.of()
                : texts(match).flatMap(text -> names(text).stream()).toList();
    }

    /** Returns the map for the first group of that name, or null if there is none. */
    static @Nullable LookupMap map(String name, MatchConfig match) {
        return texts(match)
                .filter(text -> names(text).contains(name))
                .findFirst()
                .map(text -> new LookupMap.Builder(
                                name, text.template(), LookupMap.Match.EXACT, /* ignoresCase= */ false)
                        .pattern(
                                new TextRegex(text.regex()),
                                Template.parse("${capture." + name + "}", Template.Kind.TEXT))
                        .build())
                .orElse(null);
    }

    /** Returns the conditions that hold for every request that matches. */
    private static Stream<TextMatch> texts(MatchConfig match) {
        return Stream.concat(
                Stream.ofNullable(match.text()), match.all().stream().flatMap(TextCaptures::texts));
    }

    private static Set<String> names(TextMatch text) {
        return Template.bytesOf(text.regex()).length() > TextRegex.MAX_BYTES
                ? Set.of()
                : Pattern.compile(text.regex()).namedGroups().keySet();
    }
}
