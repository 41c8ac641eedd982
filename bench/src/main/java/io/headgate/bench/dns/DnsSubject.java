package io.headgate.bench.dns;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** A DNS server under test. All are configured alike: one UDP thread, minimal responses and no query log. */
sealed interface DnsSubject extends BenchSubject permits HeadgateDns, GdnsdSubject, KnotSubject, NsdSubject {

    /** Whether it can do a row's job at all. */
    boolean serves(DnsScenario row);

    /**
     * Writes configuration and zone into an empty folder and says how to start it in the foreground.
     *
     * @param port on loopback
     */
    ServerLaunch configure(Path folder, int port, DnsDataset content) throws IOException;

    @Override
    default boolean isPeer() {
        return true;
    }

    @Override
    default int warmUpSeconds() {
        return 3;
    }

    /** Those that the command line names; see {@link BenchSubject#select}. */
    static List<DnsSubject> select(BenchArguments arguments, Path root) {
        return BenchSubject.select(
                arguments,
                root,
                List.of(new GdnsdSubject(), new KnotSubject(), new NsdSubject()),
                "headgate,gdnsd,knot,nsd",
                HeadgateDns::new);
    }

    /** Returns the programs that the subjects need. */
    static Set<String> programs(List<DnsSubject> subjects) {
        var programs = new LinkedHashSet<>(List.of("taskset"));
        for (var subject : subjects) {
            switch (subject) {
                case GdnsdSubject _ -> programs.add("gdnsd");
                case KnotSubject _ -> programs.add("knotd");
                case NsdSubject _ -> programs.add("nsd");
                case HeadgateDns _ -> {}
            }
        }
        return programs;
    }
}
