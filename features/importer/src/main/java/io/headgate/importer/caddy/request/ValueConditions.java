package io.headgate.importer.caddy.request;

import static java.util.stream.Collectors.joining;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.match.RequestCondition.FieldIs;
import io.headgate.importer.match.RequestCondition.MethodIn;
import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Tests the value of a placeholder, as {@code expression}, {@code vars} and {@code map} do. Values are in the form of
 * {@link CaddyPlaceholders#unresolved}. Every method throws {@link NoEquivalentException} for a value that a route's
 * {@code match} cannot test.
 */
final class ValueConditions {
    private static final ValueTemplate HOST = ValueTemplate.variable("host");
    private static final Pattern HOST_NAME = Pattern.compile("[\\w.-]+");

    /** The variables of {@code match.text} that always have the value of their placeholder. */
    private static final Pattern SAME_AS_CADDYS = Pattern.compile(
            "(header|cookie|map)\\..*|authority|method|peer|port|uri|\\??query|client-certificate\\.(fingerprint|der)");

    /** Regular expressions whose alternatives are each one whole attribute, or plain text within one. */
    private static final Pattern ONE_ATTRIBUTE = Pattern.compile(
            "(?:(?:\\^(?:CN|OU?)=%1$s\\$|(?:(?:CN|OU?)=)?%1$s)(?:\\||$))+".formatted("(?:[\\w @-]|\\\\[. @-])+"));

    /** The limit of the configuration reader. */
    private static final int MAX_REGEX_LENGTH = 4_096;

    private final CaddyRequest request;

    ValueConditions(CaddyRequest request) {
        this.request = request;
    }

    boolean isOneOf(ValueTemplate value, List<String> texts) {
        if (value.equals(ValueTemplate.variable("method"))) {
            return isMethod(texts);
        }
        return matches(
                value,
                texts.stream().map(text -> "^" + WholeRegex.quote(text) + "$").collect(joining("|")));
    }

    /** No request has a method that is not a token, as in {@code method GET, POST}. */
    boolean isMethod(List<String> names) {
        List<String> methods = names.stream().filter(TextRule.TOKEN::accepts).toList();
        if (!methods.stream().allMatch(TextRule.METHOD::accepts)) {
            return request.facts()
                    .holdsForText(
                            ValueTemplate.variable("method"),
                            methods.stream().map(WholeRegex::quote).collect(joining("|")));
        }
        return !methods.isEmpty() && request.facts().holds(new MethodIn(methods));
    }

    /** Whether a regular expression finds a match in the value. */
    boolean matches(ValueTemplate value, String search) {
        SearchRegex regex = PathFacts.regex(search, /* ignoreCase= */ false);
        String whole = regex.whole().regex();
        if (value.isLiteral()) {
            return value.text().matches(whole);
        }
        if (value.equals(request.rewrittenPath().template())) {
            return request.searchPath(search).isPresent();
        }
        String name = value.parts().size() == 1 && value.parts().getFirst() instanceof ValueTemplate.Variable(var only)
                ? only
                : "";
        if (name.startsWith("query.") && request.query().equals(CaddyRequest.QUERY)) {
            return parameterMatches(name.substring("query.".length()), whole);
        }
        return switch (name) {
            case "host" -> hostMatches(whole);
            case "scheme" -> (request.origin().isTls() ? "https" : "http").matches(whole);
            case "client-certificate.subject", "client-certificate.issuer" -> {
                // Caddy sorts the attributes of a name, and Headgate keeps the certificate's order.
                if (!ONE_ATTRIBUTE.matcher(search).matches()) {
                    throw untestable(value);
                }
                yield request.facts().holdsForText(value, whole);
            }
            default -> textMatches(value, whole);
        };
    }

    /** Whether a text contains the value, as in <code>"https://example.com".contains({host})</code>. */
    boolean isPartOf(ValueTemplate value, String text) {
        if (!value.equals(HOST)) {
            throw untestable(value);
        }
        if (request.origin().hasFixedHost()) {
            return text.contains(request.origin().host());
        }
        String parts = HOST_NAME
                .matcher(text.toLowerCase(Locale.ROOT))
                .results()
                .map(MatchResult::group)
                .flatMap(word -> IntStream.range(0, word.length()).mapToObj(word::substring))
                .distinct()
                .map(ValueConditions::anyStartOf)
                .collect(joining("|"));
        return !parts.isEmpty() && hostMatches(parts);
    }

    /** Returns {@code a(b(c)?)?} for {@code abc}. */
    private static String anyStartOf(String text) {
        return text.chars()
                        .mapToObj(c -> WholeRegex.quote(Character.toString(c)))
                        .collect(joining("("))
                + ")?".repeat(text.length() - 1);
    }

    /** Whether a regular expression matches the whole host name. */
    boolean hostMatches(String whole) {
        if (request.origin().hasFixedHost()) {
            return request.origin().host().matches("(?i)" + whole);
        }
        String regex = "(?i)(?:" + whole + ")\\.?(?::\\d*)?";
        if (regex.length() > MAX_REGEX_LENGTH) {
            throw new NoEquivalentException("List the names in a host matcher.");
        }
        return request.facts().holds(new FieldIs("headers", "host", regex, /* isRegex= */ true));
    }

    /** The placeholder of a missing parameter is empty. */
    private boolean parameterMatches(String name, String whole) {
        PathFacts facts = request.facts();
        return facts.holds(new FieldIs("query", name, whole, /* isRegex= */ true))
                || ("".matches(whole) && !facts.holds(new FieldIs("query", name, "(?s).*", /* isRegex= */ true)));
    }

    private boolean textMatches(ValueTemplate value, String whole) {
        ValueTemplate text = asText(value).orElseThrow(() -> untestable(value));
        return text.isLiteral() ? text.text().matches(whole) : request.facts().holdsForText(text, whole);
    }

    /** Returns a value in the variables that a text condition or the key of a map needs for it. */
    Optional<ValueTemplate> asText(ValueTemplate value) {
        if (value.equals(request.rewrittenPath().template())) {
            return Optional.of(request.rewrittenPath().asText(request.facts()));
        }
        CaddyRequest.Origin origin = request.origin();
        ValueTemplate text = value.replace(name -> switch (name) {
            case "host" -> origin.hasFixedHost() ? ValueTemplate.literal(origin.host()) : HOST;
            case "scheme" -> ValueTemplate.literal(origin.isTls() ? "https" : "http");
            case RewrittenPath.REST ->
                new RewrittenPath(CaddyRequest.PATH, request.rewrittenPath().stripped()).asText(request.facts());
            default -> ValueTemplate.variable(name);
        });
        boolean isSame = text.parts().stream()
                .allMatch(part -> !(part instanceof ValueTemplate.Variable(var name))
                        || SAME_AS_CADDYS.matcher(name).matches()
                        || name.matches("host|decoded-path"));
        return isSame ? Optional.of(text) : Optional.empty();
    }

    private static NoEquivalentException untestable(ValueTemplate value) {
        return new NoEquivalentException("Headgate has no such condition on " + value + ". Use other matchers.");
    }
}
