package io.headgate.nftables;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.nftables.NftTable.Branches;
import io.headgate.nftables.NftTable.Chain;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks changes from one table to another by applying them to a model that enforces references as the kernel does. */
final class NftTableTest {
    private static final String WHERE = "inet t";

    @HegelTest(testCases = 500)
    void aChangeMakesWhateverWasThereWhatItShouldBe(TestCase tc) {
        NftTable before = table(tc, "before");
        NftTable after = table(tc, "after");
        var kernel = new Kernel();
        kernel.run(before.changeFrom(NftTable.EMPTY, WHERE));
        String change = after.changeFrom(before, WHERE);
        tc.note(change);
        kernel.run(change);
        var fresh = new Kernel();
        fresh.run(after.changeFrom(NftTable.EMPTY, WHERE));
        assertThat(kernel).hasToString(fresh.toString());
        assertThat(after.changeFrom(after, WHERE)).isEmpty();
    }

    private static NftTable table(TestCase tc, String label) {
        SequencedSet<String> counters = new LinkedHashSet<>();
        SequencedMap<String, String> flows = new LinkedHashMap<>();
        for (String name : List.of("k1", "k2")) {
            if (tc.draw(booleans(), label + " has " + name)) {
                counters.add(name);
                flows.put("f" + name, "typeof x : y;");
            }
        }
        List<String> leaves = new ArrayList<>();
        SequencedMap<String, Chain> chains = new LinkedHashMap<>();
        for (String name : List.of("c1", "c2", "c3")) {
            if (tc.draw(booleans(), label + " has " + name)) {
                leaves.add(name);
                List<String> rules = new ArrayList<>(List.of("act " + tc.draw(integers(0, 1), "action")));
                counters.forEach(counter -> rules.add("counter name \"" + counter + "\""));
                chains.put(name, new Chain("", rules));
            }
        }
        SequencedMap<String, Branches> branches = new LinkedHashMap<>();
        for (String name : List.of("m1", "m2")) {
            if (tc.draw(booleans(), label + " has " + name)) {
                SequencedMap<Integer, String> elements = new LinkedHashMap<>();
                for (int number = 0; number < 4 && !leaves.isEmpty(); number++) {
                    if (tc.draw(booleans(), "element")) {
                        elements.put(number, tc.draw(sampledFrom(leaves.toArray(String[]::new)), "chain"));
                    }
                }
                branches.put(name, new Branches("x", 4, elements));
                chains.put("choose" + name, new Chain("hook h;", List.of("x vmap @" + name)));
            }
        }
        return new NftTable(counters, flows, branches, chains);
    }

    /** What a kernel would hold, and refuse. */
    private static final class Kernel {
        private static final Pattern COMMAND = Pattern.compile(
                "(?s)(flush|delete) (chain|map|counter) inet t (\\S+)\n|(add|delete) element inet t (\\S+) \\{\n(.*?)\n}\n"
                        + "|table inet t \\{\n(.*?)\n}\n");
        private static final Pattern DECLARATION =
                Pattern.compile("(?s)\t(counter|map) (\\S+) \\{ ([^\n]*)}\n|\tchain (\\S+) \\{\n(.*?)\t}(?:\n|$)");
        private static final Pattern REFERENCE = Pattern.compile("@(\\S+)|name \"(\\S+)\"");

        private final TreeSet<String> counters = new TreeSet<>();
        private final TreeMap<String, Map<String, String>> maps = new TreeMap<>();
        private final TreeMap<String, List<String>> chains = new TreeMap<>();

        void run(String commands) {
            Matcher matcher = COMMAND.matcher(commands);
            int end = 0;
            while (matcher.find()) {
                assertThat(matcher.start()).as(commands).isEqualTo(end);
                end = matcher.end();
                if (matcher.group(1) != null) {
                    change(matcher.group(1), matcher.group(2), matcher.group(3));
                } else if (matcher.group(4) != null) {
                    elements(matcher.group(4), matcher.group(5), matcher.group(6));
                } else {
                    DECLARATION.matcher(matcher.group(7) + "\n").results().forEach(this::declare);
                }
            }
            assertThat(end).as(commands).isEqualTo(commands.length());
            chains.values()
                    .forEach(rules -> rules.forEach(rule -> REFERENCE
                            .matcher(rule)
                            .results()
                            .forEach(reference -> assertThat(reference.group(1) == null ? counters : maps.keySet())
                                    .contains(reference.group(1) == null ? reference.group(2) : reference.group(1)))));
        }

        private void change(String verb, String kind, String name) {
            if (verb.equals("flush")) {
                assertThat(chains).containsKey(name);
                chains.put(name, new ArrayList<>());
                return;
            }
            assertThat(kind.equals("chain") ? chains.get(name) : List.of()).isEmpty();
            assertThat(maps.values()).noneMatch(elements -> elements.containsValue(name));
            assertThat(chains.values().stream().flatMap(List::stream))
                    .noneMatch(rule -> rule.endsWith("@" + name) || rule.endsWith("\"" + name + "\""));
            boolean there = switch (kind) {
                case "chain" -> chains.remove(name) != null;
                case "map" -> maps.remove(name) != null;
                default -> counters.remove(name);
            };
            assertThat(there).as(name).isTrue();
        }

        private void declare(MatchResult declaration) {
            String name = declaration.group(2);
            if (name == null) {
                List<String> rules = chains.computeIfAbsent(declaration.group(4), _ -> new ArrayList<>());
                declaration
                        .group(5)
                        .lines()
                        .filter(rule -> !rule.contains("hook"))
                        .forEach(rules::add);
            } else if (declaration.group(1).equals("map")) {
                assertThat(maps.put(name, new TreeMap<>())).isNull();
            } else {
                assertThat(counters.add(name)).isTrue();
            }
        }

        private void elements(String verb, String map, String list) {
            Map<String, String> there = Objects.requireNonNull(maps.get(map));
            for (String element : list.split(",\\s", -1)) {
                String[] parts = element.split(" : goto ", -1);
                if (verb.equals("delete")) {
                    assertThat(there.remove(parts[0])).as(element).isNotNull();
                } else {
                    assertThat(chains).containsKey(parts[1]);
                    assertThat(there.put(parts[0], parts[1])).as(element).isNull();
                }
            }
        }

        @Override
        public String toString() {
            return counters + " " + maps + " " + chains;
        }
    }
}
