package io.headgate.bench.dns;

import io.headgate.bench.harness.Arguments;
import io.headgate.bench.harness.Contender;
import io.headgate.bench.process.Launch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** A name server under measurement. All do the same job: one thread for UDP, minimal answers, no log of queries. */
sealed interface DnsSubject extends Contender permits HeadgateDns, Gdnsd, Knot, Nsd {

    /** Whether it can do a row's job at all. */
    boolean serves(DnsRow row);

    /**
     * Writes configuration and zone into an empty folder and says how to start it in the foreground.
     *
     * @param port on loopback
     */
    Launch configure(Path folder, int port, DnsContent content) throws IOException;

    @Override
    default boolean isPeer() {
        return true;
    }

    @Override
    default int warmUpSeconds() {
        return 3;
    }

    /** Those that the command line names; see {@link Contender#select}. */
    static List<DnsSubject> select(Arguments arguments, Path root) {
        return Contender.select(
                arguments,
                root,
                List.of(new Gdnsd(), new Knot(), new Nsd()),
                "headgate,gdnsd,knot,nsd",
                HeadgateDns::new);
    }

    /** Returns the programs that the subjects need. */
    static Set<String> programs(List<DnsSubject> subjects) {
        var programs = new LinkedHashSet<>(List.of("taskset"));
        for (var subject : subjects) {
            switch (subject) {
                case Gdnsd _ -> programs.add("gdnsd");
                case Knot _ -> programs.add("knotd");
                case Nsd _ -> programs.add("nsd");
                case HeadgateDns _ -> {}
            }
        }
        return programs;
    }
}
