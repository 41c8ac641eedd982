package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.output.WholeRegex;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Expresses the usual forms of the directives that HAProxy 2.1 removed, such as {@code reqadd}, as current rules. */
final class LegacyRules {
    /** The name of the rule set for responses. */
    static final String RESPONSE = "legacy-response";

    /** The last word of a {@code replace-uri} that stands for {@code reqirep}. */
    static final String IGNORE_CASE = "-i";

    private static final Pattern REQUEST_FILTER = Pattern.compile("reqi?(rep|del|deny|tarpit)");
    private static final Pattern REQUEST_ADDITION = Pattern.compile("reqadd");
    private static final Pattern RESPONSE_FILTER = Pattern.compile("rspi?(rep|del)");
    private static final Pattern RESPONSE_ADDITION = Pattern.compile("rspadd");
    private static final Pattern HEADER = Pattern.compile("([\\w-]+): *(.*)");
    private static final Pattern WHOLE_HEADER = Pattern.compile("\\^([\\w-]+): ?(\\.\\*\\$?)?");

    private static final Pattern START_OF_NAME = Pattern.compile("\\^([\\w-]+)(?:\\.\\*\\$?)?");

    /** Matches an expression for a header: its name, and an expression for the value that allows for the space. */
    private static final Pattern HEADER_VALUE =
            Pattern.compile("\\^([\\w-]+):(?:(?: |\\\\s)[*+?]?|$|(?=\\(?\\.\\*))(.*)");

    private static final Pattern NAME_AND_VALUE = Pattern.compile("\\^([\\w-]+):(?: [*?]?)?\\(\\.\\*\\)\\$?");
    private static final Pattern NEW_NAME = Pattern.compile("([\\w-]+): ?\\\\1");

    private static final Pattern HEADER_IN_GROUP = Pattern.compile("\\^\\(([\\w-]+): ?\\.\\*\\)\\$?");

    /** Matches an expression for a request line: a group for any method, and one for the whole URL. */
    private static final Pattern REQUEST_LINE = Pattern.compile(
            "\\^\\((?:\\[\\^(?: :?|: )]|\\.|\\\\[Sw]|\\[A-Z])[*+]\\) ((?:/[^ ]*)?\\(\\.\\*\\)\\$?|/[^ ]*\\$)");

    /** Matches an expression for a request line that starts with a list of methods, in a group or not. */
    private static final Pattern METHODS = Pattern.compile("\\^(?:\\(([A-Z]+(?:\\|[A-Z]+)*)\\)|([A-Z]+))( /.*)");

    /** Matches an expression for a request line that ends with a group for the version. */
    private static final Pattern WITH_VERSION = Pattern.compile("(.*\\) /.*?) (HTTP/?)?\\((?:HTTP/?)?\\.\\*\\)\\$?");

    /** Matches an expression that only a request line can meet, because the name of a header ends with a colon. */
    private static final Pattern ANY_METHOD = Pattern.compile("\\^\\[\\^(?: :|: )][*+] ([^ ]+)");

    private static final Pattern UNANCHORED_HEADER = Pattern.compile("(\\w[\\w-]*): ?(?:\\.\\*\\$?)?");

    /** Matches an expression whose first group is the name of a header with its colon. */
    private static final Pattern NAME_IN_GROUP = Pattern.compile("\\^\\(([\\w-]+: ?)\\)(.*)");

    /** Matches an expression whose first group is the method with the slash that starts the path. */
    private static final Pattern METHOD_AND_SLASH = Pattern.compile("(\\^\\(\\[\\^(?: :?|: )][*+]) /\\)(.*)");

    /** Matches an expression for any line: a group for its start, plain text, and a group for the rest. */
    private static final Pattern ANYWHERE =
            Pattern.compile("\\^\\((?:\\[\\^ ])?\\.\\*\\)(/?\\w[\\w/-]*(?:\\[/]\\?|(?<=/)\\?)?\\(\\.\\*\\))\\$?");

    private static final Pattern BETWEEN_GROUPS = Pattern.compile("\\\\1[\\w/.-]*\\\\2");

    private static final Pattern NEW_REQUEST_LINE = Pattern.compile("\\\\1 ((?:/|\\\\2)(?:[^\\\\ %]|\\\\[2-9])*)");

    private LegacyRules() {}

    /** Returns a section's rules for requests, which run after those of {@code http-request}. */
    static List<ProxyRule> ofRequest(HaproxySection section) {
        return rules(section, "legacy-request", REQUEST_FILTER, REQUEST_ADDITION);
    }

    static List<ProxyRule> ofResponse(HaproxySection section) {
        return rules(section, RESPONSE, RESPONSE_FILTER, RESPONSE_ADDITION);
    }

    /** Returns the rules for each expression of keywords in turn, in the order of the source. */
    private static List<ProxyRule> rules(HaproxySection section, String ruleSet, Pattern... keywords) {
        return Stream.of(keywords)
                .flatMap(keyword -> section.directives().stream()
                        .filter(line -> keyword.matcher(line.word(0)).matches()))
                .flatMap(line -> action(line)
                        .map(action -> Stream.of(rule(
                                section, line, ruleSet, action, both(test(line).orElseThrow(), ownCondition(line)))))
                        .orElseGet(() -> renaming(section, line, ruleSet)))
                .toList();
    }

    private static ProxyRule rule(
            HaproxySection section,
            HaproxyDirective line,
            String ruleSet,
            List<String> action,
            List<String> condition) {
        return new ProxyRule(section, line, ruleSet, new HaproxyDirective(action, line.entry()), condition);
    }

    /** Returns the two rules for a line such as {@code reqirep ^A:(.*) B:\1}, or none for another. */
    private static Stream<ProxyRule> renaming(HaproxySection section, HaproxyDirective line, String ruleSet) {
        if (!line.word(0).matches("reqi?rep")
                || (line.words().size() > 3 && !line.word(3).equals("if"))) {
            return Stream.empty();
        }
        Matcher from = NAME_AND_VALUE.matcher(line.word(1));
        Matcher to = NEW_NAME.matcher(line.word(2));
        if (!from.matches() || !to.matches()) {
            return Stream.empty();
        }
        String source = from.group(1).toLowerCase(Locale.ROOT);
        String target = to.group(1).toLowerCase(Locale.ROOT);
        List<String> isPresent = List.of("{", "req.fhdr(" + source + ")", "-m", "found", "}");
        List<String> condition = both(isPresent, ownCondition(line));
        ProxyRule removal = rule(section, line, ruleSet, List.of("del-header", source), line.wordsFrom(3));
        // The removal tests the condition again, after the addition.
        if (!HeaderActions.isEditableHeader(source)
                || !HeaderActions.isEditableHeader(target)
                || removal.headersRead().contains(target)) {
            return Stream.empty();
        }
        List<String> addition = List.of("add-header", target, "%[req.fhdr(" + source + ")]");
        return Stream.of(rule(section, line, ruleSet, addition, condition), removal);
    }

    private static List<String> ownCondition(HaproxyDirective line) {
        return line.wordsFrom(line.word(0).endsWith("rep") ? 3 : 2);
    }

    /** Adds a test to each alternative of a condition, which is empty or starts with {@code if}. */
    private static List<String> both(List<String> test, List<String> condition) {
        if (test.isEmpty()) {
            return condition;
        }
        List<String> words = new ArrayList<>();
        for (String word : condition.isEmpty() ? List.of("if") : condition) {
            words.add(word);
            if (words.size() == 1 || word.matches("(?i)or|\\|\\|")) {
                words.addAll(test);
            }
        }
        return words;
    }

    /** Returns the ACL for the part of a directive's expression that its action does not test, if there is one. */
    private static Optional<List<String>> test(HaproxyDirective line) {
        Optional<Matcher> methods =
                match(METHODS, line.word(1)).filter(_ -> line.word(0).matches("reqi?rep"));
        if (methods.isPresent()) {
            String names = Objects.requireNonNullElse(
                    methods.get().group(1), methods.get().group(2));
            return Optional.of(List.of(("{ method " + names.replace('|', ' ') + " }").split(" ", -1)));
        }
        if (!line.word(0).matches(".*(deny|tarpit)") || line.word(1).matches("\\^?\\.\\*?")) {
            return Optional.of(List.of());
        }
        String flag = line.word(0).startsWith("reqi") ? "-i" : "-n";
        return match(HEADER_VALUE, line.word(1))
                .map(header -> List.of("req.fhdr(" + header.group(1) + ")", header.group(2)))
                .or(() -> match(ANY_METHOD, line.word(1))
                        .filter(url -> !url.group(1).matches(".*(\\$|HTTP|\\\\s).*"))
                        .map(url -> List.of("url", url.group(1))))
                .filter(search ->
                        !search.getLast().replaceAll("\\([^()]*\\)", "").contains("|"))
                .map(search -> List.of("{", search.getFirst(), flag, "-m", "reg", "^" + search.getLast(), "}"));
    }

    /** Returns the current action that has the effect of a directive, if there is one. */
    static Optional<List<String>> action(HaproxyDirective line) {
        if (!line.word(0).matches("(req|rsp)i?(add|del|rep|deny|tarpit)")
                || test(line)
                        .filter(test -> test.isEmpty() || ownCondition(line).indexOf("unless") != 0)
                        .isEmpty()) {
            return Optional.empty();
        }
        return switch (line.word(0)) {
            case "reqdeny", "reqideny" -> Optional.of(List.of("deny"));
            case "reqtarpit", "reqitarpit" -> Optional.of(List.of("tarpit"));
            case "reqadd", "rspadd" ->
                match(HEADER, line.word(1))
                        .map(header -> List.of(
                                "add-header", header.group(1), header.group(2).replace("%", "%%")));
            case "reqdel", "reqidel", "rspdel", "rspidel" ->
                match(WHOLE_HEADER, line.word(1))
                        .map(header -> List.of("del-header", header.group(1)))
                        .or(() -> match(START_OF_NAME, line.word(1))
                                .map(start -> List.of("del-header", start.group(1), "-m", "beg")))
                        .or(() -> match(UNANCHORED_HEADER, line.word(1)).map(header -> {
                            line.entry().differs("Other lines with this text are not removed.");
                            return List.of("del-header", header.group(1));
                        }));
            case "reqrep", "reqirep" -> rewrite(line).or(() -> headerReplacement(line));
            case "rsprep", "rspirep" -> headerReplacement(line);
            default -> Optional.empty();
        };
    }

    private static Optional<List<String>> rewrite(HaproxyDirective line) {
        String flag = line.is("reqirep") ? IGNORE_CASE : "";
        Matcher anywhere = ANYWHERE.matcher(line.word(1));
        if (anywhere.matches() && BETWEEN_GROUPS.matcher(line.word(2)).matches()) {
            line.entry().differs("Only the path is rewritten. HAProxy also replaces a match in the query or a header.");
            return Optional.of(List.of("replace-uri", "^(.*)" + anywhere.group(1), line.word(2), flag));
        }
        String search = line.word(1);
        String replacement = line.word(2);
        Matcher methods = METHODS.matcher(search);
        Matcher slash = METHOD_AND_SLASH.matcher(search);
        if (methods.matches()) {
            search = "^(.*)" + methods.group(3);
            if (methods.group(2) != null) {
                replacement = renumbered(replacement, 1).replaceFirst("^" + methods.group(2) + " ", "\\\\1 ");
            }
        } else if (slash.matches()) {
            search = slash.group(1) + ") /" + slash.group(2);
            replacement = replacement.replaceFirst("^\\\\1", "$0 /");
        }
        Matcher version = WITH_VERSION.matcher(search);
        if (version.matches()) {
            int last = WholeRegex.ofSearch(search, /* ignoreCase= */ false)
                    .map(WholeRegex::groups)
                    .orElse(0);
            String end = " " + Objects.requireNonNullElse(version.group(2), "") + "\\" + last;
            if (!replacement.endsWith(end)) {
                return Optional.empty();
            }
            search = version.group(1).replaceFirst("\\(\\[\\^ ]\\*\\)$", "(.*)") + "$";
            replacement = replacement.substring(0, replacement.length() - end.length());
        }
        Optional<Matcher> result = match(NEW_REQUEST_LINE, replacement);
        return match(REQUEST_LINE, search)
                .flatMap(url -> result.map(
                        with -> List.of("replace-uri", "^" + url.group(1), renumbered(with.group(1), -1), flag)));
    }

    /** HAProxy replaces the whole line, so the replacement has to start with the same name. */
    private static Optional<List<String>> headerReplacement(HaproxyDirective line) {
        String with = line.word(2).replace("%", "%%");
        Matcher name = NAME_IN_GROUP.matcher(line.word(1));
        if (name.matches() && line.word(2).lastIndexOf("\\1") == 0) {
            String rest = renumbered(line.word(2).substring(2), -1);
            return headerReplacement(new HaproxyDirective(
                    List.of(line.word(0), "^" + name.group(1) + name.group(2), name.group(1) + rest), line.entry()));
        }
        Optional<Matcher> whole = match(HEADER_IN_GROUP, line.word(1))
                .filter(_ -> with.startsWith("\\1") && with.lastIndexOf("\\1") == 0);
        if (whole.isPresent()) {
            return Optional.of(List.of("replace-header", whole.get().group(1), "(.*)", with));
        }
        return match(HEADER_VALUE, line.word(1))
                .flatMap(search -> match(HEADER, with)
                        .filter(header -> header.group(1).equalsIgnoreCase(search.group(1)))
                        .map(header -> {
                            String value = search.group(2).isEmpty() ? ".*" : search.group(2);
                            boolean ignoresCase = line.word(0).endsWith("irep") && value.matches(".*[a-zA-Z].*");
                            return List.of(
                                    "replace-header",
                                    search.group(1),
                                    (ignoresCase ? "(?i)^" : "^") + value,
                                    header.group(2));
                        }));
    }

    /** Adds a number to each reference to a group. */
    static String renumbered(String replacement, int shift) {
        return Pattern.compile("(?<=\\\\)[1-9]")
                .matcher(replacement)
                .replaceAll(group -> String.valueOf(Integer.parseInt(group.group()) + shift));
    }

    private static Optional<Matcher> match(Pattern pattern, String text) {
        return Optional.of(pattern.matcher(text)).filter(Matcher::matches);
    }
}
