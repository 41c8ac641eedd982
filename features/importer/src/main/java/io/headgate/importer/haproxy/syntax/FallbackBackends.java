package io.headgate.importer.haproxy.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Restates {@code use_backend SPARE if { nbsrv(MAIN) eq 0 }} before {@code default_backend MAIN} within the main
 * backend: the spare one's servers become its backups, or the spare one's page becomes its page for 503. Stateless.
 */
public final class FallbackBackends {
    /** Directives in which the two backends may differ, because they do not change how a request is treated. */
    private static final Pattern SELECTS_SERVER =
            Pattern.compile("(server|balance|description|option httpchk|http-check)( .*)?");

    private FallbackBackends() {}

    /** Rewrites the sections of a file. Any other use of {@code nbsrv} stays as it is. */
    public static void merge(List<HaproxySection> sections) {
        for (HaproxySection frontend : sections) {
            List<HaproxyDirective> rules = frontend.all("use_backend");
            List<HaproxyDirective> defaults = frontend.all("default_backend");
            if (rules.isEmpty() || defaults.isEmpty()) {
                continue;
            }
            HaproxyDirective rule = rules.getLast();
            String name = defaults.getLast().word(1);
            Optional<HaproxyDirective> test = testOfFailure(frontend, rule, name);
            if (test.isEmpty()
                    || sections.stream().mapToLong(each -> uses(each, name)).sum() != 1) {
                continue;
            }
            Optional<HaproxySection> main = backend(sections, name);
            Optional<HaproxySection> spare = backend(sections, rule.word(1));
            if (main.isPresent() && spare.isPresent() && !main.equals(spare) && merge(spare.get(), main.get(), rule)) {
                frontend.remove(rule);
                test.get().entry().differs("Headgate counts no servers. It falls back within the pool " + name + ".");
            }
        }
    }

    /** Returns the rule or its ACL, if the whole condition is that a backend has no server. */
    private static Optional<HaproxyDirective> testOfFailure(
            HaproxySection frontend, HaproxyDirective rule, String backend) {
        String isDown = "nbsrv\\(" + Pattern.quote(backend) + "\\) (lt 1|((le|eq) )?0)";
        if (text(rule, 2).matches("if \\{ " + isDown + " }")) {
            return Optional.of(rule);
        }
        List<HaproxyDirective> acls =
                text(rule, 2).matches("if \\S+") ? frontend.acls(rule.word(3)) : List.<HaproxyDirective>of();
        return acls.stream()
                .filter(acl -> acls.size() == 1 && text(acl, 2).matches(isDown))
                .findFirst();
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
        boolean isPage = !spare.all("errorfile 503").isEmpty()
                && spare.ownDirectives().stream().allMatch(line -> line.is("mode") || line.is("errorfile 503"));
        if (isPage) {
            main.add(spare.all("errorfile 503").getLast());
            rule.entry().differs("The page also replaces the other 503 errors of " + main.name() + ".");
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
