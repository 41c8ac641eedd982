package io.headgate.server.reference;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * One fault or planned move of the reference deployment, written as {@code link:east:west@30}.
 *
 * @param arguments the affected sites; for a clock, also its offset in days; for a disaster, how the site is lost
 * @param seconds the minimum duration; for a disaster, the time between the site's return and its rejoin
 */
record SiteFault(Kind kind, List<String> arguments, int seconds) {
    static final List<String> SITES = List.of("east", "west", "witness");

    /**
     * The default durations exceed the write lease, and the delays of an automatic drain and undrain. That of a wrong
     * clock also exceeds the minute after which a member checks its own certificate.
     */
    enum Kind {
        CUT(1, 30),
        SPLIT(1, 30),
        LINK(2, 30),
        ONE_WAY(2, 30),
        KILL(1, 30),
        PAUSE(1, 30),
        CLOCK(2, 70),
        CLONE(1, 30),
        RESTORE(1, 30),
        FAILOVER(0, 0),
        FAILBACK(0, 0),
        DISASTER(1, 80);

        final int arity;
        final int defaultSeconds;

        Kind(int arity, int defaultSeconds) {
            this.arity = arity;
            this.defaultSeconds = defaultSeconds;
        }

        String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        boolean accepts(List<String> arguments) {
            List<String> words = this == DISASTER ? List.of("cut", "split", "power") : SITES;
            return arguments.size() == arity
                    && (this == CLOCK
                            ? words.contains(arguments.getFirst())
                                    && arguments.getLast().matches("[+-][1-9]\\d{0,3}")
                            : words.stream().filter(arguments::contains).count() == arity);
        }

        boolean movesWriter() {
            return this == FAILOVER || this == FAILBACK || this == DISASTER;
        }
    }

    SiteFault {
        arguments = List.copyOf(arguments);
    }

    static SiteFault parse(String text) {
        String name = text.replaceFirst("@\\d{1,5}$", "");
        List<String> words = List.of(name.split(":", -1));
        List<String> arguments = words.subList(1, words.size());
        for (Kind kind : Kind.values()) {
            if (kind.word().equals(words.getFirst()) && kind.accepts(arguments)) {
                int seconds =
                        name.equals(text) ? kind.defaultSeconds : Integer.parseInt(text.substring(name.length() + 1));
                return new SiteFault(kind, arguments, seconds);
            }
        }
        throw new IllegalArgumentException("--faults: " + text + " (expected: a fault that --help lists)");
    }

    /** Returns whether the writer's site keeps its node, its clients and a path to a quorum, and so has to serve. */
    boolean spares(String writer) {
        return switch (kind) {
            case LINK, ONE_WAY, CLONE -> true;
            case CUT, SPLIT, KILL, PAUSE, CLOCK, RESTORE -> !arguments.contains(writer);
            case FAILOVER, FAILBACK, DISASTER -> false;
        };
    }

    @Override
    public String toString() {
        return kind.word()
                + arguments.stream().map(word -> ":" + word).collect(Collectors.joining())
                + (seconds == kind.defaultSeconds ? "" : "@" + seconds);
    }
}
