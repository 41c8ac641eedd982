package io.headgate.failover.postgres;

import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed value of PostgreSQL's {@code synchronous_standby_names}.
 *
 * <p>The forms are {@code [FIRST] n (name, ...)}, {@code ANY n (name, ...)} and a plain list, which means
 * {@code FIRST 1}. FIRST and ANY differ in which standbys a commit waits for, not in how many must be connected, so the
 * method is not kept. Names match {@code application_name} case-insensitively, even when quoted.
 *
 * @param required the number of standbys that must confirm a commit; 0 for an empty setting
 * @param names the candidates, without quotes; {@code *} matches every standby
 */
record SynchronousStandbys(int required, List<String> names) {
    private static final Pattern COUNTED = Pattern.compile("(?is)(?:(?:FIRST|ANY)\\s+)?(\\d{1,9})\\s*\\((.*)\\)");
    private static final Pattern NAME = Pattern.compile("\"((?:[^\"]|\"\")*+)\"|[^\\s,\"]+");

    SynchronousStandbys {
        names = List.copyOf(names);
    }

    /** Parses a value that a server has accepted. Never throws: PostgreSQL has already checked the syntax. */
    static SynchronousStandbys parse(String setting) {
        if (setting.isBlank()) {
            return new SynchronousStandbys(0, List.of());
        }
        Matcher counted = COUNTED.matcher(setting.strip());
        return counted.matches()
                ? new SynchronousStandbys(Integer.parseInt(counted.group(1)), namesIn(counted.group(2)))
                : new SynchronousStandbys(1, namesIn(setting));
    }

    /**
     * Returns whether commits complete while exactly these standbys are streaming.
     *
     * @param applicationNames one element per connection; two standbys with the same name count as two
     */
    boolean isSatisfiedBy(Collection<String> applicationNames) {
        return applicationNames.stream().filter(this::isCandidate).count() >= required;
    }

    private boolean isCandidate(String applicationName) {
        return names.stream().anyMatch(name -> name.equals("*") || name.equalsIgnoreCase(applicationName));
    }

    private static List<String> namesIn(String list) {
        return NAME.matcher(list)
                .results()
                .map(name ->
                        name.group(1) == null ? name.group() : name.group(1).replace("\"\"", "\""))
                .toList();
    }
}
