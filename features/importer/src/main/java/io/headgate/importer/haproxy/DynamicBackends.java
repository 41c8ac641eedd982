package io.headgate.importer.haproxy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Turns a {@code use_backend} whose name is a sample expression into one rule for each name that it can yield. */
final class DynamicBackends {
    private static final Pattern LOOKUP = Pattern.compile(
            "([^%]*)%\\[([^]]+?)(?:," + SampleMaps.CONVERTER.pattern() + ")?(?:,concat\\(([^,()]*)\\))?]([^%]*)");

    /** Keys that select one backend. Those of a lower rank take precedence, and those of one rank do not overlap. */
    private record Group(int rank, String backend) {}

    private DynamicBackends() {}

    /** Returns the rule itself if its backend is a plain name, or an expression that cannot be expanded. */
    static List<ProxyRule> expand(HaproxyFile file, ProxyRule rule) {
        Matcher lookup = LOOKUP.matcher(rule.action().word(1));
        if (!lookup.matches() || rule.condition().stream().anyMatch(word -> word.matches("unless|or|\\|\\|"))) {
            return List.of(rule);
        }
        String prefix = lookup.group(1);
        String suffix = Objects.requireNonNullElse(lookup.group(6), "") + lookup.group(7);

        Optional<List<Map.Entry<String, String>>> rows = Optional.ofNullable(lookup.group(4))
                .flatMap(name -> file.lines(name, rule.line()))
                .map(SampleMaps::entries);
        // Without the rows of a map, its result is compared with the name of each backend.
        boolean testsResult = lookup.group(4) != null && rows.isEmpty();
        String method = testsResult ? "str" : Objects.requireNonNullElse(lookup.group(3), "str");
        String fetch = testsResult
                ? lookup.group().substring(lookup.start(2), lookup.group().indexOf(')', lookup.end(4)) + 1)
                : lookup.group(2);
        // The names that are no backend all have the same effect.
        Set<String> missing = new LinkedHashSet<>();
        UnaryOperator<String> backendOf = value -> {
            String name = prefix + value + suffix;
            if (file.backend(name).isPresent()) {
                return name;
            }
            missing.add(name);
            return missing.iterator().next();
        };
        List<ProxyRule> rules = new ArrayList<>();
        groups(rows.orElseGet(() -> backendNames(file, prefix, suffix)), method, backendOf)
                .forEach((group, keys) -> {
                    List<String> condition =
                            new ArrayList<>(rule.condition().isEmpty() ? List.of("if") : rule.condition());
                    condition.addAll(List.of("{", fetch, "-m", method, "--"));
                    condition.addAll(keys);
                    condition.add("}");
                    rules.add(to(group.backend(), rule, condition));
                });
        if (missing.size() > 1) {
            rule.line().entry().differs(missing.size() + " names in the map are no backend of this file.");
        }
        // A name that is no backend ends the search, and leaves the request to the default backend.
        String otherwise = testsResult ? "" : prefix + Objects.requireNonNullElse(lookup.group(5), "") + suffix;
        rules.add(to(otherwise, rule, rule.condition()));
        return Collections.unmodifiableList(rules);
    }

    private static List<Map.Entry<String, String>> backendNames(HaproxyFile file, String prefix, String suffix) {
        Pattern variable = Pattern.compile(Pattern.quote(prefix) + "(.+)" + Pattern.quote(suffix));
        return file.sections("backend", "listen").stream()
                .map(backend -> variable.matcher(backend.name()))
                .filter(Matcher::matches)
                .map(name -> Map.entry(name.group(1), name.group(1)))
                .toList();
    }

    /** HAProxy looks prefixes and networks up in a tree, where the longest wins, and other keys in file order. */
    private static Map<Group, List<String>> groups(
            List<Map.Entry<String, String>> entries, String method, UnaryOperator<String> backendOf) {
        Map<String, String> backends = new LinkedHashMap<>();
        entries.forEach(entry -> backends.computeIfAbsent(entry.getKey(), _ -> backendOf.apply(entry.getValue())));
        Map<Group, List<String>> groups = new LinkedHashMap<>();
        var group = new Group(0, "");
        for (Map.Entry<String, String> entry : backends.entrySet()) {
            String key = entry.getKey();
            int rank = switch (method) {
                case "str" -> 0;
                case "beg" ->
                    -(int) IntStream.range(1, key.length())
                            .filter(end -> backends.containsKey(key.substring(0, end)))
                            .count();
                case "ip" -> key.matches(".*/[0-9]{1,3}") ? -Integer.parseInt(key.replaceFirst(".*/", "")) : -128;
                default -> group.rank() + (group.backend().equals(entry.getValue()) ? 0 : 1);
            };
            group = new Group(rank, entry.getValue());
            groups.computeIfAbsent(group, _ -> new ArrayList<>()).add(key);
        }
        Map<Group, List<String>> sorted = new LinkedHashMap<>();
        groups.entrySet().stream()
                .sorted(Comparator.comparingInt(each -> each.getKey().rank()))
                .forEach(each -> sorted.put(each.getKey(), each.getValue()));
        return sorted;
    }

    private static ProxyRule to(String backend, ProxyRule rule, List<String> condition) {
        return ProxyRule.synthetic(rule.section(), rule.line(), List.of("use_backend", backend), condition);
    }
}
