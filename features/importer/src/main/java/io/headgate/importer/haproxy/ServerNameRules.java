package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.AclCondition.Subject;
import io.headgate.importer.haproxy.AclCondition.ValueTest;
import io.headgate.importer.haproxy.AclPattern.Mode;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The TLS server names that a TCP frontend distinguishes, with the rules that may apply to each. Running all rules for
 * every name would take quadratic time. Confined to one import.
 */
final class ServerNameRules {
    private final List<ProxyRule> rules;
    private final Set<String> names = new LinkedHashSet<>();
    private final List<Integer> positionsForAll = new ArrayList<>();
    private final Map<String, List<Integer>> positionsByName = new HashMap<>();

    private ServerNameRules(List<ProxyRule> rules) {
        this.rules = rules;
    }

    static ServerNameRules of(
            HaproxyFile file, RuleActions actions, RequestBranch start, List<HaproxySection> backends) {
        var result = new ServerNameRules(ProxyRule.ofFrontend(file, start.frontend()));
        RequestBranch symbolic = start.copy();
        symbolic.setVariable(RequestBranch.SERVER_NAME, FetchedSample.part(Subject.HOST, ""));
        List<ProxyRule> all = new ArrayList<>(result.rules);
        backends.forEach(backend -> all.addAll(ProxyRule.ofBackend(start.frontend(), backend)));
        boolean hasVariables = false;
        for (int position = 0; position < all.size(); position++) {
            ProxyRule rule = all.get(position);
            Optional<RuleEffect> effect = actions.effect(rule, symbolic);
            if (rule.action().word(0).startsWith("set-var")) {
                effect.ifPresent(assignment -> assignment.action().accept(symbolic));
                hasVariables = true;
            }
            AclCondition condition = AclReader.read(file, symbolic, rule);
            for (AclCondition leaf : condition.leaves().toList()) {
                if (leaf instanceof ValueTest test && test.subject() == Subject.HOST) {
                    test.patterns().forEach(pattern -> result.names.addAll(names(pattern, rule)));
                }
            }
            if (position < result.rules.size()) {
                // This run ignores the conditions of assignments, so it may see other values than a real one.
                result.index(position, hasVariables ? AclCondition.always() : condition);
            }
        }
        return result;
    }

    private void index(int position, AclCondition condition) {
        if (condition instanceof ValueTest test
                && test.subject() == Subject.HOST
                && test.patterns().stream().allMatch(pattern -> pattern.mode() == Mode.EXACT)) {
            for (AclPattern pattern : test.patterns()) {
                positionsByName
                        .computeIfAbsent(pattern.text().toLowerCase(Locale.ROOT), _ -> new ArrayList<>())
                        .add(position);
            }
        } else {
            positionsForAll.add(position);
        }
    }

    private static List<String> names(AclPattern pattern, ProxyRule rule) {
        String text = pattern.text().toLowerCase(Locale.ROOT);
        if (pattern.equals(AclPattern.ANYTHING)) {
            rule.line().entry().differs("Names that no rule mentions are treated like a missing name.");
            return List.of();
        }
        return switch (pattern.mode()) {
            case EXACT -> List.of(text);
            case SUFFIX, DOMAIN -> {
                if (pattern.mode() == Mode.SUFFIX && text.startsWith(".")) {
                    yield List.of("*" + text);
                }
                rule.line().entry().differs("Only " + text + " and its subdomains match.");
                yield List.of(text.replaceFirst("^\\.", ""), "*." + text.replaceFirst("^\\.", ""));
            }
            default -> List.of("");
        };
    }

    /** Returns the names in the form of the key {@code sni}. The empty name stands for a pattern without that form. */
    Set<String> names() {
        return names;
    }

    /** Returns the frontend's rules, without those that apply only to other names. */
    List<ProxyRule> forName(String name) {
        return Stream.concat(positionsForAll.stream(), positionsByName.getOrDefault(name, List.of()).stream())
                .sorted()
                .distinct()
                .map(rules::get)
                .toList();
    }
}
