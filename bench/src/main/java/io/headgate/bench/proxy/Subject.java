package io.headgate.bench.proxy;

import io.headgate.bench.harness.Arguments;
import io.headgate.bench.harness.Contender;
import io.headgate.bench.harness.Headgate;
import io.headgate.bench.process.Launch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A proxy under measurement, with one worker and no access log. Those that read requests have few routes and kept-alive
 * connections to one backend, and add {@code X-Forwarded-For}, {@code X-Forwarded-Proto} and {@code X-Request-ID}.
 */
public sealed interface Subject extends Contender
        permits HeadgateHttp, Haproxy, Nginx, HeadgateTcp, HaproxyTcp, NginxStream, KernelNat, Direct {

    /**
     * Whether it reads what it forwards. One that does not has a connection to the backend for each of its clients, and
     * adds no headers.
     */
    default boolean readsRequests() {
        return true;
    }

    /** Whether connections end at it, and others begin. */
    default boolean endsConnections() {
        return true;
    }

    /** Where it is, of a place that was found for it. */
    default Site place(Site site) {
        return site;
    }

    /** Whether it can do a row's job at all. */
    default boolean serves(Row row) {
        return true;
    }

    /** Writes the configuration into the site's folder and says how to start it in the foreground. */
    Launch configure(Site site) throws IOException, InterruptedException;

    /** Those that forward bytes and that the command line names; see {@link Contender#select}. */
    static List<Subject> selectLayer4(Arguments arguments, Path root) {
        return Contender.select(
                arguments,
                root,
                List.of(
                        new HaproxyTcp(/* splices= */ false),
                        new HaproxyTcp(/* splices= */ true),
                        new NginxStream(),
                        new KernelNat(new Headgate("headgate", root, "")),
                        new Direct()),
                "headgate,haproxy,nginx",
                HeadgateTcp::new);
    }

    /** Those that read requests and that the command line names; see {@link Contender#select}. */
    static List<Subject> select(Arguments arguments, Path root) {
        return Contender.select(
                arguments, root, List.of(new Haproxy(), new Nginx()), "headgate,haproxy,nginx", HeadgateHttp::new);
    }

    /** Returns the programs that the subjects, the backend and the load generators need. */
    static Set<String> programs(List<Subject> subjects) {
        var programs = programsToStart(subjects);
        programs.addAll(List.of("wrk", "h2load"));
        return programs;
    }

    /** Returns the programs needed to start the subjects and the backend. */
    static Set<String> programsToStart(List<Subject> subjects) {
        var programs = new LinkedHashSet<>(List.of("nginx", "openssl", "taskset"));
        for (var subject : subjects) {
            switch (subject) {
                case Haproxy _, HaproxyTcp _ -> programs.add("haproxy");
                case KernelNat _ -> programs.add("nft");
                case Nginx _, NginxStream _, HeadgateHttp _, HeadgateTcp _, Direct _ -> {}
            }
        }
        return programs;
    }
}
