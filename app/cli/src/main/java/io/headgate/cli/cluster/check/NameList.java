package io.headgate.cli.cluster.check;

import java.util.List;
import java.util.stream.Stream;

/** Lists names in a finding. */
final class NameList {
    /** Keeps a finding about a large fleet readable. */
    private static final int MAX_NAMES = 8;

    private NameList() {}

    static String of(Stream<String> names) {
        List<String> all = names.distinct().sorted().toList();
        return all.size() <= MAX_NAMES
                ? String.join(", ", all)
                : String.join(", ", all.subList(0, MAX_NAMES)) + " and " + (all.size() - MAX_NAMES) + " more";
    }
}
