package io.headgate.proxy.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.template.TemplateParser.Url;
import io.headgate.proxy.template.TemplatePart.Literal;
import io.headgate.proxy.template.TemplatePart.Reference;
import io.headgate.proxy.template.TemplatePart.Value;
import io.headgate.proxy.template.Variable.Content;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A compiled value with variables. Immutable. */
public final class Template {
    /** The result for a request for which {@link #expand} has returned null. */
    public static final FilterResult BAD_VARIABLE = new FilterResult.Respond(LocalResponse.error(400, "bad-variable"));

    private static final Pattern AUTHORITY =
            Pattern.compile("(?:[\\w~-][\\w.~-]{0,254}|\\[[0-9A-Fa-f:.]{2,45}])(?::[0-9]{1,5})?");

    /** The context in which the value is used, which decides how variables are escaped and checked. */
    public enum Kind {
        /** A header value: bytes as Latin-1, without control characters. */
        HEADER,
        /** A percent-encoded path with a leading slash. */
        PATH,
        /** A query without its question mark. */
        QUERY,
        /** A host with an optional port. */
        HOST,
        /** A host with an optional port that clients are sent to, and whose domain a request cannot choose. */
        REDIRECT_HOST,
        /** The target of a redirect. */
        LOCATION,
        /** Any bytes as Latin-1. The template's own text becomes UTF-8. */
        TEXT
    }

    /** The times at which a template can be expanded. Each has the variables of the earlier ones. */
    public enum Phase {
        REQUEST,
        RESPONSE,
        /** The end of the exchange. */
        LOG
    }

    private final String text;
    private final Kind kind;
    private final List<TemplatePart> parts;
    /** The sections of a {@link Kind#LOCATION}; otherwise all parts are the target. */
    private final Url url;
    /** The value for every request; null if there are variables. */
    private final @Nullable String constant;

    private final boolean usesMaps;

    /** Creates a template that expands to {@code literal}, which is neither parsed nor checked. */
    public Template(String literal) {
        text = literal;
        kind = Kind.HEADER;
        parts = literal.isEmpty() ? List.of() : List.of(new Literal(literal));
        url = new Url(List.of(), List.of(), parts);
        constant = literal;
        usesMaps = false;
    }

    private Template(String source, List<TemplatePart> parts, Kind kind) {
        this.kind = kind;
        this.parts = parts;
        url = url(parts);
        constant = parts.stream().allMatch(Literal.class::isInstance) ? Expansion.join(parts) : null;
        text = constant != null ? constant : source;
        usesMaps = references().stream().anyMatch(used -> used.map() != null);
    }

    private Url url(List<TemplatePart> whole) {
        return kind == Kind.LOCATION ? TemplateParser.url(whole) : new Url(List.of(), List.of(), whole);
    }

    /**
     * Parses text with {@code ${NAME}} for variables and {@code $$} for a dollar sign.
     *
     * @throws TemplateSyntaxException if it is malformed, or cannot yield a safe value of that kind
     */
    public static Template parse(String text, Kind kind) {
        return parse(text, kind, _ -> null);
    }

    /**
     * Like {@link #parse(String, Kind)}, for text that may use maps.
     *
     * @param maps returns the map behind a variable such as {@code map.a}, or null. For {@code capture.a}, null selects
     *     the group of the route's path or of the enclosing pattern.
     */
    public static Template parse(String text, Kind kind, Function<String, @Nullable LookupMap> maps) {
        if (kind == Kind.TEXT) {
            String bytes = bytesOf(text);
            return new Template(bytes, TemplateParser.parts(bytes, maps), kind);
        }
        if (!text.chars().allMatch(c -> (c > ' ' && c < 0x7F) || (kind == Kind.HEADER && (c == ' ' || c == '\t')))) {
            throw new TemplateSyntaxException(
                    kind == Kind.HEADER
                            ? "a header can contain only printable ASCII characters"
                            : "a URL can contain only visible ASCII characters. Write others as %XX.");
        }
        var template = new Template(text, TemplateParser.parts(text, maps), kind);
        template.checkStructure(text);
        return template;
    }

    /** Returns configured text as values carry it: one character for each byte of UTF-8. */
    public static String bytesOf(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    private void checkStructure(String text) {
        TemplateParser.requireFixedDomain(kind == Kind.REDIRECT_HOST ? parts : url.host());
        if (kind == Kind.PATH
                && references().stream().anyMatch(used -> used.variable().hasQueryDelimiter())) {
            throw new TemplateSyntaxException("a path cannot contain a query. Use ${path}, and set query separately.");
        }
        boolean startsAsPath = text.startsWith("${") || (text.startsWith("/") && !text.startsWith("//"));
        boolean isWellFormed = switch (kind) {
            case HEADER, TEXT, HOST, REDIRECT_HOST -> true;
            case PATH -> startsAsPath && !text.contains("?") && !text.contains("#");
            case QUERY -> !text.startsWith("?") && !text.contains("#");
            case LOCATION -> startsAsPath || !url.scheme().isEmpty();
        };
        if (!isWellFormed || assemble(parts, url, new Expansion(_ -> "1")) == null) {
            throw new TemplateSyntaxException("the result would not be " + description());
        }
    }

    private String description() {
        return switch (kind) {
            case HEADER, TEXT -> "a header value";
            case PATH -> "a path with one leading slash and valid %XX escapes, without a query or dot segments";
            case QUERY -> "a query without a leading ? or a fragment";
            case HOST, REDIRECT_HOST -> "a host with an optional port";
            case LOCATION -> "an absolute http or https URL, or a path with one leading slash, without dot segments";
        };
    }

    /** Returns the names of a phase's variables, with {@code NAME} for an argument, without the numbers of groups. */
    public static List<String> variableNames(Phase phase) {
        List<String> names = new ArrayList<>();
        for (Variable variable : Variable.values()) {
            if (variable != Variable.GROUP && variable.phase().compareTo(phase) <= 0) {
                names.add(variable.spelling() + (variable.takesArgument() ? "NAME" : ""));
            }
        }
        return names;
    }

    /** Returns the numbers and names of the groups that it needs from the route's path or the enclosing pattern. */
    public List<String> groups() {
        return references().stream()
                .filter(used -> used.variable().isGroup() && used.map() == null)
                .map(Reference::argument)
                .toList();
    }

    boolean usesGroups() {
        for (TemplatePart part : parts) {
            if (part instanceof Reference reference && reference.variable().isGroup()) {
                return true;
            }
        }
        return false;
    }

    public boolean usesMaps() {
        return usesMaps;
    }

    /** Returns whether it may read a variable, also through maps, like the other methods of this name. */
    public boolean uses(Variable variable) {
        return uses(used -> used == variable);
    }

    private boolean uses(Predicate<Variable> test) {
        return constant == null && inputs().stream().anyMatch(used -> test.test(used.variable()));
    }

    public boolean usesClientCertificate() {
        return uses(Variable::isOfClientCertificate);
    }

    public boolean usesUser() {
        return uses(Variable::isOfUser);
    }

    public boolean usesResponse() {
        return uses(used -> used.phase() != Phase.REQUEST);
    }

    /** Returns the arguments with which it may read a variable, such as the names of headers, also through maps. */
    public Set<String> arguments(Variable variable) {
        return inputs().stream()
                .filter(used -> used.variable() == variable)
                .map(Reference::argument)
                .collect(Collectors.toSet());
    }

    public Set<String> responseHeaders() {
        return arguments(Variable.RESPONSE_HEADER);
    }

    /** Describes the first use of such a variable for a message, with the map that leads to it; null if none. */
    public @Nullable String describeUse(Predicate<Variable> test) {
        for (Reference reference : references()) {
            LookupMap map = reference.map();
            for (Reference input : map == null ? Set.of(reference) : map.inputs()) {
                if (test.test(input.variable())) {
                    return map == null ? input.toString() : input + ", which " + reference + " uses,";
                }
            }
        }
        return null;
    }

    /** Returns whether, if it is one map and nothing else, each of that map's values without variables passes. */
    public boolean allLiteralValues(Predicate<String> test) {
        LookupMap map = parts.size() == 1 && parts.getFirst() instanceof Reference only ? only.map() : null;
        return map == null || map.allLiteralValues(test);
    }

    /** Returns a template of the kind {@link Kind#TEXT} for each literal and each variable, in order. */
    public List<Template> segments() {
        return parts.stream()
                .map(part -> new Template(part.toString(), List.of(part), Kind.TEXT))
                .toList();
    }

    /** Returns the variable of one of the {@link #segments} that is not a {@link #constant}. */
    public Variable variable() {
        return references().getFirst().variable();
    }

    /** Returns the argument of that {@link #variable}, or an empty string. Header names are in lower case. */
    public String argument() {
        return references().getFirst().argument();
    }

    /** Returns the variables that it may read, with each map replaced by those that the map may read. */
    Set<Reference> inputs() {
        Set<Reference> inputs = new LinkedHashSet<>();
        for (Reference reference : references()) {
            LookupMap map = reference.map();
            inputs.addAll(map == null ? Set.of(reference) : map.inputs());
        }
        return inputs;
    }

    List<TemplatePart> parts() {
        return parts;
    }

    /** Returns text that parses to the same parts. */
    String source() {
        return constant == null ? text : constant.replace("$", "$$");
    }

    private List<Reference> references() {
        return parts.stream()
                .filter(Reference.class::isInstance)
                .map(Reference.class::cast)
                .toList();
    }

    /** Returns a text that is the same in every process, and differs if the template or one of its maps does. */
    public String definition() {
        var out = new StringBuilder(kind.name());
        for (Reference reference : references()) {
            LookupMap map = reference.map();
            if (map != null) {
                out.append(' ').append(map.digest());
            }
        }
        return out.append(':').append(source()).toString();
    }

    /** Returns the {@link #constant} if there is one, and otherwise the text that was parsed. */
    public String text() {
        return text;
    }

    /** Returns the value that every request gets, or null if the template has variables. */
    public @Nullable String constant() {
        return constant;
    }

    /** Returns the value for a request, or null if it would be unsafe. Such a request gets {@link #BAD_VARIABLE}. */
    public @Nullable String expand(FilterContext request) {
        return constant != null ? constant : expand(Expansion.of(request));
    }

    /** Like {@link #expand(FilterContext)}, with values that other templates share. */
    public @Nullable String expand(Expansion values) {
        if (constant != null) {
            return constant;
        }
        if (!usesMaps) {
            return assemble(parts, url, values);
        }
        List<TemplatePart> resolved = values.resolve(parts, /* groups= */ null);
        if (resolved == null) {
            return null;
        }
        // The literals of maps take effect as if they were written in place of the variable.
        List<TemplatePart> whole = kind == Kind.HEADER || kind == Kind.TEXT ? resolved : forUrl(resolved);
        try {
            Url sections = url(whole);
            TemplateParser.requireFixedDomain(kind == Kind.REDIRECT_HOST ? whole : sections.host());
            return assemble(whole, sections, values);
        } catch (TemplateSyntaxException _) {
            return null;
        }
    }

    /** Joins adjacent literals, and encodes what the template's own text could not contain. */
    private List<TemplatePart> forUrl(List<TemplatePart> resolved) {
        String special = kind == Kind.PATH ? "?#" : kind == Kind.QUERY ? "#" : "";
        List<TemplatePart> whole = new ArrayList<>(resolved.size());
        var literal = new StringBuilder();
        for (int i = 0; i < resolved.size(); i++) {
            if (resolved.get(i) instanceof Value(var value, var content, var source)) {
                boolean mayEndPath = content == Content.TARGET || content == Content.MARKED_QUERY;
                whole.add(
                        mayEndPath ? new Value(UrlBuilder.encoded(value, special), content, source) : resolved.get(i));
                continue;
            }
            literal.append(Expansion.text(resolved.get(i)));
            if (i + 1 == resolved.size() || !(resolved.get(i + 1) instanceof Literal)) {
                whole.add(new Literal(UrlBuilder.encoded(literal.toString(), special)));
                literal.setLength(0);
            }
        }
        return whole;
    }

    /** Like {@link #expand(FilterContext)}, for a header value that the caller percent-decodes. */
    public @Nullable String expandForDecoding(FilterContext request) {
        return headerValue(expandEscaping(
                Expansion.of(request),
                value -> value.content() == Content.DECODED_PATH ? value.text().replace("%", "%25") : value.text()));
    }

    /** Returns the text without any escaping or check, or null if a limit was reached. */
    @Nullable
    String expandUnescaped(Expansion values) {
        return constant != null
                ? constant
                : usesMaps ? expandEscaping(values, Value::text) : concatenate(parts, values);
    }

    /** Like {@link #expandUnescaped}, but passes all text from the request through {@code escape}. */
    @Nullable
    String expandEscaping(Expansion values, Function<Value, String> escape) {
        List<TemplatePart> resolved = values.resolve(parts, /* groups= */ null);
        if (resolved == null) {
            return null;
        }
        var out = new StringBuilder();
        resolved.forEach(part -> out.append(part instanceof Value value ? escape.apply(value) : Expansion.text(part)));
        return out.toString();
    }

    /** Joins the literals with the values of the variables, and checks the result. */
    private @Nullable String assemble(List<TemplatePart> whole, Url sections, Expansion values) {
        return switch (kind) {
            case TEXT -> concatenate(whole, values);
            case HEADER -> headerValue(concatenate(whole, values));
            case HOST, REDIRECT_HOST -> authority(whole, values);
            case PATH -> target(UrlBuilder.startingInPath(), whole, values);
            case QUERY -> target(UrlBuilder.startingInQuery(), whole, values);
            case LOCATION -> location(sections, values);
        };
    }

    /** Returns the value without surrounding spaces, or null if it has a control character. */
    static @Nullable String headerValue(@Nullable String value) {
        for (int i = 0; value != null && i < value.length(); i++) {
            char c = value.charAt(i);
            if ((c < ' ' && c != '\t') || c == 0x7F) {
                return null;
            }
        }
        return value == null ? null : value.trim();
    }

    private static @Nullable String authority(List<TemplatePart> parts, Expansion values) {
        String authority = concatenate(parts, values);
        return authority != null && AUTHORITY.matcher(authority).matches() ? authority : null;
    }

    private static @Nullable String location(Url url, Expansion values) {
        String target = target(UrlBuilder.startingInPath(), url.target(), values);
        if (target == null || url.scheme().isEmpty()) {
            return target;
        }
        String authority = authority(url.host(), values);
        return authority == null ? null : concatenate(url.scheme(), values) + authority + target;
    }

    private static @Nullable String target(UrlBuilder builder, List<TemplatePart> parts, Expansion values) {
        for (TemplatePart part : parts) {
            String text = values.value(part);
            if (text == null || builder.length() + text.length() > Expansion.MAX_LENGTH) {
                return null;
            }
            switch (part) {
                case Literal _ -> builder.appendLiteral(text);
                case Reference reference ->
                    builder.append(text, reference.variable().content());
                case Value value -> builder.append(text, value.content());
            }
        }
        return builder.build();
    }

    private static @Nullable String concatenate(List<TemplatePart> parts, Expansion values) {
        var out = new StringBuilder();
        for (TemplatePart part : parts) {
            String text = values.value(part);
            if (text == null || out.length() + text.length() > Expansion.MAX_LENGTH) {
                return null;
            }
            out.append(text);
        }
        return out.toString();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Template that
                && text.equals(that.text)
                && kind == that.kind
                && parts.equals(that.parts);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
