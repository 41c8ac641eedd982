package io.headgate.importer.nginx;

import io.headgate.importer.match.BranchExplorer;
import io.headgate.importer.match.KnownText;
import io.headgate.importer.match.RequestCondition;
import io.headgate.importer.match.RequestCondition.ClientIn;
import io.headgate.importer.match.RequestCondition.FieldIs;
import io.headgate.importer.match.RequestCondition.MethodIn;
import io.headgate.importer.match.RequestCondition.PathIs;
import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.match.Truth;
import io.headgate.importer.nginx.syntax.LongExpressions;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxValues;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import io.headgate.importer.tls.ClientAuthSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Evaluates the tests of one {@code if} for one request, as conditions that a route can have. */
final class IfConditions {
    /** Matches what nginx takes for true: anything but the empty text and {@code 0}. */
    private static final String TRUE = "(?s)[^0].*|0.+";

    /** The methods against which a regular expression is tested, besides the words in the expression itself. */
    private static final List<String> METHODS = List.of(
            "GET",
            "HEAD",
            "POST",
            "PUT",
            "DELETE",
            "PATCH",
            "OPTIONS",
            "TRACE",
            "PROPFIND",
            "PROPPATCH",
            "MKCOL",
            "COPY",
            "MOVE",
            "LOCK",
            "UNLOCK",
            "REPORT",
            "SEARCH");

    private final SymbolicRequest request;
    private final NginxDirective directive;
    private final BranchExplorer branches;

    IfConditions(SymbolicRequest request, NginxDirective directive) {
        this.request = request;
        this.directive = directive;
        branches = request.branches;
    }

    /** Returns the words of an {@code if} without its parentheses. */
    static List<String> words(NginxDirective test) {
        if (!test.arg(0).startsWith("(") || !test.lastArg().endsWith(")")) {
            throw test.invalid("the condition is not in parentheses");
        }
        List<String> words = new ArrayList<>(test.args());
        String first = words.removeFirst().substring(1);
        if (!first.isEmpty()) {
            words.addFirst(first);
        }
        String last = words.isEmpty() ? ")" : words.removeLast();
        if (last.length() > 1) {
            words.add(last.substring(0, last.length() - 1));
        }
        if (words.isEmpty() || words.size() > 3) {
            throw test.invalid("the condition is malformed");
        }
        return words;
    }

    /** Evaluates the condition of the {@code if}. */
    boolean holds() {
        List<String> words = words(directive);
        if (words.size() == 2) {
            throw new UntranslatableException(directive, "Headgate cannot make this test of a file.");
        }
        ValueTemplate subject = request.expand(directive, words.getFirst());
        if (subject.equals(NginxVariables.SCRIPT_NAME)
                && request.scope.find("fastcgi_split_path_info").isEmpty()) {
            subject = request.uri;
        }
        if (words.size() == 1) {
            return subject.isLiteral() ? !subject.text().matches("0?") : isTrue(subject);
        }
        String operator = words.get(1);
        boolean isMet = switch (operator) {
            case "=", "!=" -> isEqual(subject, request.expand(directive, words.get(2)));
            case "~", "!~", "~*", "!~*" -> matchesAnyPart(subject, words.get(2), operator.endsWith("*"));
            default -> throw directive.invalid(operator + " (expected: =, !=, ~, !~, ~* or !~*)");
        };
        return isMet != operator.startsWith("!");
    }

    private boolean matchesAnyPart(ValueTemplate subject, String source, boolean ignoreCase) {
        boolean needsGroups = directive.children().stream()
                .flatMap(child -> child.args().stream())
                .flatMap(NginxVariables::names)
                .anyMatch(LookupTable::isGroup);
        return (needsGroups ? List.of(source) : LongExpressions.parts(source))
                .stream().anyMatch(part -> matches(subject, part, ignoreCase));
    }

    /** Returns the simplest expression for those texts of a value that nginx takes for true. */
    static String trueRegex(Lookups lookups, ValueTemplate value) {
        boolean isFlag = lookups.outcomes(value)
                .filter(texts -> texts.stream().allMatch(List.of("", "0", "1")::contains))
                .isPresent();
        return isFlag ? "1" : TRUE;
    }

    private boolean isTrue(ValueTemplate subject) {
        if (KnownText.of(subject).start().matches("[^0].*")) {
            return true;
        }
        Lookups lookups = request.server.translation.lookups;
        if (lookups.isLookup(subject)) {
            return holds(subject, trueRegex(lookups, subject), /* isRegex= */ true);
        }
        return TextConditions.variable(subject).matches("(header|query)\\..*")
                ? holds(subject, TRUE, /* isRegex= */ true)
                : !isEqual(subject, "") && !isEqual(subject, "0");
    }

    private boolean holds(ValueTemplate subject, String value, boolean isRegex) {
        return branches.holds(TextConditions.of(request, directive, subject, value, isRegex));
    }

    private boolean isEqual(ValueTemplate one, ValueTemplate other) {
        if (one.isLiteral() || other.isLiteral()) {
            return other.isLiteral() ? isEqual(one, other.text()) : isEqual(other, one.text());
        }
        // With spaces in the values, a client could move the boundary between the two.
        RequestCondition equal =
                TextConditions.of(request, directive, one.plus(" ").plus(other), "([^ ]*) \\1", /* isRegex= */ true);
        directive.entry().differs("Headgate takes two values that contain a space for different.");
        return branches.holds(equal);
    }

    boolean isEqual(ValueTemplate subject, String text) {
        Predicate<String> equal = text::equals;
        if (subject.isLiteral()) {
            return equal.test(subject.text());
        }
        if (KnownText.of(subject).isEqualTo(text) == Truth.NEVER) {
            return false;
        }
        Lookups lookups = request.server.translation.lookups;
        if (!lookups.mayBe(subject, text)) {
            return false;
        }
        List<ValueTemplate.Part> parts = subject.parts();
        var start = new ValueTemplate(parts.subList(0, parts.size() - 1));
        if (parts.getLast() instanceof ValueTemplate.Literal(var end) && lookups.isLookup(start)) {
            // All tests of a flag to which a script appends letters become tests of the lookup that it starts with.
            return isEqual(start, text.substring(0, text.length() - end.length()));
        }
        String name = TextConditions.variable(subject);
        return switch (name) {
            case "scheme", "port" -> isOnListener(name, equal);
            case "method" -> isMethod(text, equal);
            case "path" -> text.startsWith("/") && branches.holds(new PathIs(text));
            case "protocol" -> isProtocol(equal);
            case "host" -> matches(subject, "^" + WholeRegex.quote(text) + "$", /* ignoreCase= */ false);
            case "client" -> isClient(text);
            case "tls-version" -> text.startsWith("TLSv") && holds(subject, text, /* isRegex= */ false);
            case "client-certificate.verify" -> hasVerifyResult(equal);
            default -> {
                if (name.startsWith("cookie.")) {
                    yield hasCookie(name.substring("cookie.".length()), text);
                }
                yield text.isEmpty()
                        ? !holds(subject, "(?s).+", /* isRegex= */ true)
                        : holds(subject, text, /* isRegex= */ false);
            }
        };
    }

    /** Searches the header, because nginx ignores the case of the name. */
    private boolean hasCookie(String name, String text) {
        String value = text.isEmpty() ? "[^;].*" : "(?-i:" + WholeRegex.quote(text) + ")(?:;.*)?";
        String regex = "(?is)(?:.*[; ])?" + WholeRegex.quote(name) + "=" + value;
        return branches.holds(new FieldIs("headers", "cookie", regex, /* isRegex= */ true)) != text.isEmpty();
    }

    /** A certificate that fails verification ends the handshake, so {@code $ssl_client_verify} has two values. */
    private boolean hasVerifyResult(Predicate<String> test) {
        return test.test(branches.holds(ClientAuthSettings.NO_CERTIFICATE) ? "NONE" : "SUCCESS");
    }

    private boolean isProtocol(Predicate<String> test) {
        List<String> protocols = Stream.of("HTTP/1.0", "HTTP/1.1", "HTTP/2.0", "HTTP/3.0")
                .filter(test)
                .map(protocol -> WholeRegex.quote(protocol.replaceFirst("([23])\\.0", "$1")))
                .toList();
        return !protocols.isEmpty()
                && branches.holds(TextConditions.text(ValueTemplate.variable("protocol"), String.join("|", protocols)));
    }

    /** Searches a value, and sets the captures if it matches. */
    boolean matches(ValueTemplate subject, String source, boolean ignoreCase) {
        SearchRegex regex = request.server.translation.regex(directive, source, ignoreCase);
        if (subject.isLiteral()) {
            boolean matches = regex.matches(KnownText.of(subject)) == Truth.ALWAYS;
            if (matches) {
                request.captureMatch(directive, regex, subject);
            }
            return matches;
        }
        if (subject.equals(request.uri) || subject.equals(SymbolicRequest.PATH)) {
            return request.search(directive, regex, subject);
        }
        if (subject.equals(ValueTemplate.literal(subject.text()).plus(SymbolicRequest.PATH))) {
            return matchesFileName(regex, subject);
        }
        Predicate<String> test = text -> regex.matches(new KnownText(text, true)) == Truth.ALWAYS;
        String name = TextConditions.variable(subject);
        if (name.equals("host")) {
            return matchesHost(regex, test);
        }
        String whole = regex.whole().regex();
        boolean matches = switch (name) {
            case "scheme", "port" -> isOnListener(name, test);
            case "protocol" -> isProtocol(test);
            case "client-certificate.verify" -> hasVerifyResult(test);
            case "method" -> test.test("UNLISTED") ? holds(subject, whole, true) : isMethod(source, test);
            // nginx takes a missing header or parameter for an empty one.
            default ->
                holds(subject, whole, true)
                        || (name.matches("(header|query)\\..*") && test.test("") && isEqual(subject, ""));
        };
        if (matches) {
            request.captureFromText(directive, regex, subject);
        }
        return matches;
    }

    /** Searches the path alone, if the directory before it makes no difference. */
    private boolean matchesFileName(SearchRegex regex, ValueTemplate file) {
        String directory = file.text();
        String source = regex.source();
        boolean isAnchored =
                source.replaceFirst("^\\^\\(?\\.[*+]", "").replace("[^", "").contains("^");
        boolean namesDirectory = source.toLowerCase(Locale.ROOT)
                .contains(directory.substring(directory.lastIndexOf('/') + 1).toLowerCase(Locale.ROOT));
        if (isAnchored || namesDirectory || regex.matches(new KnownText(directory, true)) == Truth.ALWAYS) {
            boolean matches = holds(file, regex.whole().regex(), /* isRegex= */ true);
            if (matches) {
                request.captureFromText(directive, regex, file);
            }
            return matches;
        }
        boolean matches = request.search(directive, regex, SymbolicRequest.PATH);
        if (matches && source.matches("\\^?\\(\\.[*+].*")) {
            // The first group includes the directory.
            request.captureFromText(directive, regex, file);
        }
        return matches;
    }

    private boolean isOnListener(String variable, Predicate<String> test) {
        return branches.holds(request.server.onListeners(listener -> test.test(
                variable.equals("port") ? String.valueOf(listener.port()) : listener.isTls() ? "https" : "http")));
    }

    private boolean isMethod(String source, Predicate<String> test) {
        List<String> methods = Stream.concat(
                        METHODS.stream(),
                        Stream.of(source.toUpperCase(Locale.ROOT).split("[^A-Z]+")))
                .filter(method -> !method.isEmpty() && test.test(method))
                .distinct()
                .toList();
        return !methods.isEmpty() && branches.holds(new MethodIn(methods));
    }

    private boolean isClient(String address) {
        request.server.translation.realIp.requireSameClient(request);
        try {
            return branches.holds(
                    new ClientIn(List.of(NginxValues.network(address).toString())));
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /** Tests the host's own names one by one, if they are all exact. That may make the condition unnecessary. */
    private boolean matchesHost(SearchRegex regex, Predicate<String> test) {
        NginxTranslation translation = request.server.translation;
        if (!request.server.hasOnlyExactNames()) {
            boolean matches = branches.holds(TextConditions.host(translation, directive, regex.source()));
            if (matches) {
                request.captureFromText(directive, regex, ValueTemplate.variable("host"));
            }
            return matches;
        }
        List<String> names = request.server.hostNames;
        List<String> matching = request.server.hostNamesFrom(regex.literalStart()).stream()
                .filter(test)
                .toList();
        if (regex.whole().groups() == 0 && matching.size() == names.size()) {
            return true;
        }
        for (String name : matching) {
            if (names.size() == 1
                    || branches.holds(
                            TextConditions.host(translation, directive, "^" + WholeRegex.quote(name) + "$"))) {
                request.captureMatch(directive, regex, ValueTemplate.literal(name));
                return true;
            }
        }
        return false;
    }
}
