package io.headgate.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The programs that benchmarks run. {@code bench/run} puts the cache of {@code tools/counterparts} on the PATH. */
final class Prerequisites {
    private Prerequisites() {}

    /**
     * Installs the current versions of the programs.
     *
     * @throws BenchFailure if one cannot be installed
     */
    static void require(Set<String> programs) throws IOException, InterruptedException {
        if (programs.isEmpty()) {
            return;
        }
        var command = new ArrayList<>(
                List.of(Output.root().resolve("tools/counterparts").toString(), "install", "--unstable"));
        command.addAll(programs);
        Process install = new ProcessBuilder(command)
                .inheritIO()
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (install.waitFor() != 0) {
            throw new BenchFailure("a program that this benchmark needs is missing");
        }
    }

    /** What the load generators and the backend need whatever is compared. */
    static Set<String> forProxies(List<Subject> subjects) {
        var programs = forStarting(subjects);
        programs.addAll(List.of("wrk", "h2load"));
        return programs;
    }

    /** What it takes to start the backend and the subjects. */
    static Set<String> forStarting(List<Subject> subjects) {
        var programs = new LinkedHashSet<>(List.of("nginx", "openssl", "taskset"));
        for (var subject : subjects) {
            switch (subject) {
                case Haproxy _, HaproxyTcp _ -> programs.add("haproxy");
                case KernelNat _ -> programs.add("nft");
                case Nginx _, NginxStream _, Headgate _, HeadgateTcp _, Direct _ -> {}
            }
        }
        return programs;
    }

    /** What the comparison of stores needs: etcdctl is the judge whatever is compared. */
    static Set<String> forStore(List<StoreSubject> subjects) {
        var programs = new LinkedHashSet<>(List.of("etcdctl"));
        for (var subject : subjects) {
            switch (subject) {
                case EtcdStore _ -> programs.add("etcd");
                case HeadgateStore _ -> {}
            }
        }
        return programs;
    }

    /** What the comparison of databases needs. */
    static Set<String> forSql(List<SqlSubject> subjects) {
        var programs = new LinkedHashSet<String>();
        for (var subject : subjects) {
            switch (subject) {
                case PostgresSql _ -> programs.add("pg_ctlcluster");
                case HeadgateSql _, SqliteSql _ -> {}
            }
        }
        return programs;
    }

    /** What the comparison of name servers needs. */
    static Set<String> forDns(List<DnsSubject> subjects) {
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
