package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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

    private static final Pattern REQUEST_FILTER = Pattern.compile("reqi?(rep|del)");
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

    /** Matches an expression for a request line: a group for any method, and a path that ends with a group. */
    private static final Pattern REQUEST_LINE =
            Pattern.compile("\\^\\(\\[\\^(?: :?|: )][*+]\\) (/[^ ]*\\(\\.\\*\\))\\$?");

    /** Matches an expression whose first group is the method with the slash that starts the path. */
    private static final Pattern METHOD_AND_SLASH = Pattern.compile("(\\^\\(\\[\\^(?: :?|: )][*+]) /\\)(.*)");

    /** Matches an expression for any line: a group for its start, plain text, and a group for the rest. */
    private static final Pattern ANYWHERE =
            Pattern.compile("\\^\\((?:\\[\\^ ])?\\.\\*\\)(/?\\w[\\w/-]*(?:\\[/]\\?|(?<=/)\\?)?\\(\\.\\*\\))\\$?");

    private static final Pattern BETWEEN_GROUPS = Pattern.compile("\\\\1[\\w/.-]*\\\\2");

    private static final Pattern NEW_REQUEST_LINE = Pattern.compile("\\\\1 (/(?:[^\\\\ %]|\\\\[2-9])*)");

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
                                section,
                                line,
                                ruleSet,
                                action,
                                line.wordsFrom(line.word(0).endsWith("rep") ? 3 : 2))))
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
        List<String> condition = new ArrayList<>(List.of("if"));
        condition.addAll(isPresent);
        for (String word : line.wordsFrom(4)) {
            condition.add(word);
            if (word.matches("(?i)or|\\|\\|")) {
                condition.addAll(isPresent);
            }
        }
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

    /** Returns the current action that has the effect of a directive, if there is one. */
    static Optional<List<String>> action(HaproxyDirective line) {
        return switch (line.word(0)) {
            case "reqadd", "rspadd" ->
                match(HEADER, line.word(1))
                        .map(header -> List.of(
                                "add-header", header.group(1), header.group(2).replace("%", "%%")));
            case "reqdel", "reqidel", "rspdel", "rspidel" ->
                match(WHOLE_HEADER, line.word(1))
                        .map(header -> List.of("del-header", header.group(1)))
                        .or(() -> match(START_OF_NAME, line.word(1))
                                .map(start -> List.of("del-header", start.group(1), "-m", "beg")));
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
        Matcher slash = METHOD_AND_SLASH.matcher(line.word(1));
        boolean hasSlash = slash.matches();
        String replacement = hasSlash ? line.word(2).replaceFirst("^\\\\1", "$0 /") : line.word(2);
        return match(REQUEST_LINE, hasSlash ? slash.group(1) + ") /" + slash.group(2) : line.word(1))
                .flatMap(search -> match(NEW_REQUEST_LINE, replacement)
                        .map(result -> List.of(
                                "replace-uri", "^" + search.group(1), withoutMethodGroup(result.group(1)), flag)));
    }

    /** HAProxy replaces the whole line, so the replacement has to start with the same name. */
    private static Optional<List<String>> headerReplacement(HaproxyDirective line) {
        String with = line.word(2).replace("%", "%%");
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

    private static String withoutMethodGroup(String replacement) {
        return Pattern.compile("(?<=\\\\)[2-9]")
                .matcher(replacement)
                .replaceAll(group -> String.valueOf(Integer.parseInt(group.group()) - 1));
    }

    private static Optional<Matcher> match(Pattern pattern, String text) {
        return Optional.of(pattern.matcher(text)).filter(Matcher::matches);
    }
}
