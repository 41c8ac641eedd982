package io.headgate.importer.haproxy.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Restates two neighbouring choices of a backend that differ only in a test of {@code nbsrv(MAIN)} within the main
 * backend: the spare one's servers become its backups, or the spare one's response becomes its page for 503. Stateless.
 */
public final class FallbackBackends {
    /** Directives in which the two backends may differ, because they do not change how a request is treated. */
    private static final Pattern SELECTS_SERVER =
            Pattern.compile("(server|balance|description|option httpchk|http-check)( .*)?");

    /** Directives that leave the response of a backend without servers to its error pages. */
    private static final Pattern BESIDE_PAGE = Pattern.compile("(mode|description|balance|timeout|retries|log"
            + "|error(files?|loc(30[23])?)|http-error|option (httpchk|forwardfor|redispatch|http-server-close))( .*)?");

    /** A test that a backend has no server, which is the second group, or that it has one. */
    private static final Pattern COUNT =
            Pattern.compile("\\{ nbsrv\\(([^()]+)\\) (?:(lt 1|(?:le |eq )?0)|gt 0|ge 1) }");

    private static final Pattern TERM = Pattern.compile("(?:! ?)?(?:\\{ .*? }|\\S+)");

    private FallbackBackends() {}

    /** Rewrites the sections of a file. Any other use of {@code nbsrv} stays as it is. */
    public static void merge(List<HaproxySection> sections) {
        for (HaproxySection frontend : sections) {
            List<HaproxyDirective> rules = new ArrayList<>(frontend.all("use_backend"));
            frontend.all("default_backend").reversed().stream().limit(1).forEach(rules::add);
            for (int i = 0; i + 1 < rules.size(); i++) {
                if (merge(sections, frontend, rules.get(i), rules.get(i + 1))) {
                    i++;
                }
            }
        }
    }

    /** Merges two rules if the first has the condition of the second, and a test of the main backend. */
    private static boolean merge(
            List<HaproxySection> sections, HaproxySection frontend, HaproxyDirective rule, HaproxyDirective next) {
        List<String> terms = terms(rule);
        List<String> shared = terms(next);
        if (!text(rule, 2).startsWith("if ")
                || !text(next, 2).matches("|if .*")
                || terms.size() != shared.size() + 1
                || !terms.containsAll(shared)
                || terms.stream().anyMatch(word -> word.matches("(?i)or|\\|\\|"))) {
            return false;
        }
        String term = terms.stream()
                .filter(each -> !shared.contains(each))
                .findFirst()
                .orElse("");
        String name = term.replaceFirst("^! ?", "");
        List<HaproxyDirective> acls = frontend.acls(name);
        Matcher count = COUNT.matcher(acls.size() == 1 ? "{ " + text(acls.getFirst(), 2) + " }" : name);
        if (!count.matches()) {
            return false;
        }
        boolean isDown = (count.group(2) != null) == term.equals(name);
        String mainName = (isDown ? next : rule).word(1);
        Optional<HaproxySection> main = backend(sections, mainName);
        Optional<HaproxySection> spare = backend(sections, (isDown ? rule : next).word(1));
        if (!count.group(1).equals(mainName)
                || main.isEmpty()
                || spare.isEmpty()
                || main.equals(spare)
                || sections.stream().mapToLong(each -> uses(each, mainName)).sum() != 1
                || !merge(spare.get(), main.get(), rule)) {
            return false;
        }
        if (isDown) {
            frontend.remove(rule);
        } else {
            List<String> words = new ArrayList<>(List.of("use_backend", mainName));
            words.addAll(next.wordsFrom(2));
            frontend.replace(rule, new HaproxyDirective(words, rule.entry()));
            next.entry().translated();
        }
        (acls.isEmpty() ? rule : acls.getFirst())
                .entry()
                .differs("Headgate counts no servers. It falls back within the pool " + mainName + ".");
        return true;
    }

    /** Returns the names of the ACLs and the anonymous ones in the condition of a rule, with their negations. */
    private static List<String> terms(HaproxyDirective rule) {
        return TERM.matcher(text(rule, 3)).results().map(MatchResult::group).toList();
    }

    /** Returns the number of lines that may select a backend. */
    private static long uses(HaproxySection section, String backend) {
        return Stream.concat(section.all("use_backend").stream(), section.all("default_backend").stream())
                .filter(line -> line.word(1).equals(backend) || line.word(1).contains("%["))
                .count();
    }

    private static Optional<HaproxySection> backend(List<HaproxySection> sections, String name) {
        return sections.stream()
                .filter(section ->
                        section.kind().equals("backend") && section.name().equals(name))
                .findFirst();
    }

    private static boolean merge(HaproxySection spare, HaproxySection main, HaproxyDirective rule) {
        if (isPage(spare)) {
            main.fallBackTo(spare);
            rule.entry()
                    .differs("The response of " + spare.name() + " replaces every 503 of the pool " + main.name()
                            + ", after that backend's rules. http-after-response does not edit it.");
        } else if (spare.hasServers()
                && treatment(spare).equals(treatment(main))
                && spare.all("server-template").isEmpty()
                && spare.all("cookie").isEmpty()
                && Stream.concat(spare.directives().stream(), main.directives().stream())
                        .noneMatch(line -> line.words().contains("backup"))) {
            main.add(new HaproxyDirective(List.of("option", "allbackups"), rule.entry()));
            for (HaproxyDirective server : spare.all("server")) {
                List<String> words = new ArrayList<>(server.words());
                words.add("backup");
                main.add(new HaproxyDirective(words, server.entry()));
            }
            rule.entry()
                    .differs("The servers of " + spare.name() + " are backups of " + main.name()
                            + ", with its balancing and its health check.");
        } else {
            return false;
        }
        spare.header().entry().translated();
        spare.ownDirectives().forEach(line -> line.entry().translated());
        return true;
    }

    /** Returns whether a backend has no servers, and no rule other than one that always sends the same response. */
    private static boolean isPage(HaproxySection backend) {
        List<HaproxyDirective> rules = Stream.concat(
                        Stream.of("tcp-request", "http-request").flatMap(set -> backend.all(set).stream()),
                        backend.ownDirectives().stream()
                                .filter(line ->
                                        !BESIDE_PAGE.matcher(text(line, 0)).matches()))
                .distinct()
                .toList();
        return rules.isEmpty() || (rules.size() == 1 && alwaysResponds(rules.getFirst()));
    }

    private static boolean alwaysResponds(HaproxyDirective rule) {
        List<String> action = rule.wordsFrom(rule.is("http-request") ? 1 : 0);
        return (rule.is("http-request") || rule.is("redirect"))
                && !action.isEmpty()
                && action.stream().noneMatch(word -> word.matches("if|unless"))
                && new HaproxyDirective(action, rule.entry()).isFixedResponse();
    }

    private static List<String> treatment(HaproxySection backend) {
        return backend.directives().stream()
                .map(line -> text(line, 0))
                .filter(SELECTS_SERVER.asMatchPredicate().negate())
                .distinct()
                .toList();
    }

    private static String text(HaproxyDirective line, int from) {
        return String.join(" ", line.wordsFrom(from));
    }
}
