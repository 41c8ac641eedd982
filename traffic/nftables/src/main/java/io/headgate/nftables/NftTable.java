package io.headgate.nftables;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.BiConsumer;

/**
 * The contents of one nftables table. An immutable value, so the difference between two can be computed.
 *
 * @param counters by name
 * @param flows maps that packets fill, by name: their declarations
 * @param branches maps that lead to chains, by name
 * @param chains by name
 */
record NftTable(
        SequencedSet<String> counters,
        SequencedMap<String, String> flows,
        SequencedMap<String, Branches> branches,
        SequencedMap<String, Chain> chains) {
    static final NftTable EMPTY =
            new NftTable(new LinkedHashSet<>(), new LinkedHashMap<>(), new LinkedHashMap<>(), new LinkedHashMap<>());

    /** Elements on a line: nft repeats the whole line of an error. */
    private static final int ELEMENTS_PER_LINE = 8;

    /**
     * A list of rules.
     *
     * @param hook where the kernel enters it; empty for a chain that others go to. Never another for the same name
     */
    record Chain(String hook, List<String> rules) {
        Chain {
            rules = List.copyOf(rules);
        }
    }

    /**
     * Chains by number.
     *
     * @param key an expression whose type the numbers have, and how many there are at most. Never another for the same
     *     name
     */
    record Branches(String key, int size, SequencedMap<Integer, String> chains) {
        Branches {
            chains = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(chains));
        }
    }

    NftTable {
        counters = Collections.unmodifiableSequencedSet(new LinkedHashSet<>(counters));
        flows = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(flows));
        branches = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(branches));
        chains = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(chains));
    }

    /**
     * Commands for nft that make {@code before} this, and touch nothing that stays as it is: a counter goes on
     * counting, a flow is remembered, and of a map only the numbers are written that lead elsewhere. They are meant for
     * one transaction.
     *
     * @param where family and name of the table
     * @param before what the table holds now; {@link #EMPTY} where it is not there
     */
    String changeFrom(NftTable before, String where) {
        var text = new StringBuilder();
        // What refers to others goes first, so that these are free to go.
        before.chains.forEach((name, chain) -> {
            if (!chain.equals(chains.get(name)) && !chain.rules().isEmpty()) {
                command(text, "flush chain", where, name);
            }
        });
        forEachGone(before.branches, branches, (name, _) -> command(text, "delete map", where, name));
        forEachGone(before.flows, flows, (name, _) -> command(text, "delete map", where, name));
        text.append(declarations(before, where));
        branches.forEach((name, now) -> {
            Branches was = before.branches.get(name);
            elements(text, where, name, was == null ? Map.of() : was.chains(), now.chains());
        });
        forEachGone(before.chains, chains, (name, _) -> command(text, "delete chain", where, name));
        before.counters.stream()
                .filter(name -> !counters.contains(name))
                .forEach(name -> command(text, "delete counter", where, name));
        return text.toString();
    }

    private static <T> void forEachGone(Map<String, T> before, Map<String, T> after, BiConsumer<String, T> action) {
        before.forEach((name, was) -> {
            if (!after.containsKey(name)) {
                action.accept(name, was);
            }
        });
    }

    private static void command(StringBuilder text, String verb, String where, String name) {
        text.append(verb).append(' ').append(where).append(' ').append(name).append('\n');
    }

    /**
     * Everything that {@code before} lacks, but for the numbers in maps, as a table that nft adds to the one that is
     * there.
     */
    String declarations(NftTable before, String where) {
        var body = new StringBuilder();
        counters.stream()
                .filter(name -> !before.counters.contains(name))
                .forEach(name -> body.append("\tcounter ").append(name).append(" { }\n"));
        forEachGone(
                flows,
                before.flows,
                (name, declaration) -> body.append("\tmap ")
                        .append(name)
                        .append(" { ")
                        .append(declaration)
                        .append(" }\n"));
        forEachGone(
                branches,
                before.branches,
                (name, map) -> body.append("\tmap ")
                        .append(name)
                        .append(" { typeof ")
                        .append(map.key())
                        .append(" : verdict; size ")
                        .append(map.size())
                        .append("; }\n"));
        chains.forEach((name, chain) -> {
            if (!chain.equals(before.chains.get(name))) {
                body.append("\tchain ").append(name).append(" {\n");
                if (!chain.hook().isEmpty()) {
                    body.append("\t\t").append(chain.hook()).append('\n');
                }
                chain.rules().forEach(rule -> body.append("\t\t").append(rule).append('\n'));
                body.append("\t}\n");
            }
        });
        return body.isEmpty() ? "" : "table " + where + " {\n" + body + "}\n";
    }

    private static void elements(
            StringBuilder text, String where, String name, Map<Integer, String> before, Map<Integer, String> after) {
        var gone = new Elements();
        before.forEach((number, chain) -> {
            if (!chain.equals(after.get(number))) {
                gone.add(number.toString());
            }
        });
        var come = new Elements();
        after.forEach((number, chain) -> {
            if (!Objects.equals(chain, before.get(number))) {
                come.add(number + " : goto " + chain);
            }
        });
        gone.appendTo(text, "delete element " + where + " " + name);
        come.appendTo(text, "add element " + where + " " + name);
    }

    /** What stands between braces. */
    private static final class Elements {
        private final StringBuilder text = new StringBuilder();
        private int count;

        void add(String element) {
            if (count > 0) {
                text.append(count % ELEMENTS_PER_LINE == 0 ? ",\n" : ", ");
            }
            text.append(element);
            count++;
        }

        void appendTo(StringBuilder commands, String command) {
            if (count > 0) {
                commands.append(command).append(" {\n").append(text).append("\n}\n");
            }
        }
    }
}
