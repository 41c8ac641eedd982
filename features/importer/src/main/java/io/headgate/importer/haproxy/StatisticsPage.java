package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.OutputMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Translates the {@code stats} directives of a section into rules, which end at the action {@code stats}. */
record StatisticsPage(HaproxyFile file, HaproxySection section) {
    /** The action that requires the accounts of {@code stats auth}. */
    static final String AUTHENTICATE = "stats-auth";

    /** The action that sends the page. */
    static final String SEND = "stats-page";

    private static final String RULE_SET = "stats http-request";

    /** Returns the rules for a request for the page. As in HAProxy, {@code allow} also skips {@code stats auth}. */
    List<ProxyRule> rules(HaproxyDirective first) {
        List<ProxyRule> rules = new ArrayList<>(ProxyRule.withChallengesFirst(ProxyRule.ofSets(section, RULE_SET)));
        section.all("stats auth").stream()
                .findFirst()
                .ifPresent(line -> rules.add(new ProxyRule(
                        section,
                        line,
                        RULE_SET,
                        new HaproxyDirective(List.of(AUTHENTICATE), line.entry()),
                        List.of())));
        rules.add(ProxyRule.synthetic(section, first, List.of(SEND), List.of()));
        return rules;
    }

    void authenticate(RequestBranch branch, OutputConfig output) {
        List<HaproxyDirective> accounts = section.all("stats auth");
        String users = output.usersFile(
                file.directory(),
                "stats",
                accounts.stream().map(HaproxyDirective::words).toList());
        accounts.forEach(line -> line.entry().differs("Add the user to " + users + " with htpasswd -B."));
        String realm = section.use("stats realm").map(line -> line.word(2)).orElse("HAProxy Statistics");
        branch.authenticate(
                new HaproxyUsers(section, List.of()),
                output.addBasicAuthenticator(
                        "stats", users, realm, accounts.getFirst().entry()));
    }

    void send(RequestBranch branch, HaproxyDirective first) {
        List<HaproxyDirective> scopes = section.all("stats scope");
        scopes.forEach(line -> line.entry().translated());
        section.all("stats enable").forEach(line -> line.entry().translated());
        Set<String> shown = scopes.stream()
                .map(line -> line.word(2).equals(".") ? section.name() : line.word(2))
                .collect(Collectors.toSet());
        if (!scopes.isEmpty()
                && file.sections("backend", "listen").stream()
                        .anyMatch(backend -> backend.hasServers() && !shown.contains(backend.name()))) {
            branch.deny(
                    scopes.getFirst().entry(), "Headgate's page shows every pool. Remove stats scope to accept that.");
            return;
        }
        first.entry().differs("The page is Headgate's own, and shows the addresses of endpoints.");
        branch.decide("stats", OutputMap.of("stats", "html"), LocalReplies.AFTER_RESPONSE);
    }
}
