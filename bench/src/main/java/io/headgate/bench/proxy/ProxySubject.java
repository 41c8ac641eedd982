package io.headgate.bench.proxy;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A proxy under test, with one worker by default and no access log. HTTP proxies have a few routes and keep-alive
 * connections to one backend, and add {@code X-Forwarded-For}, {@code X-Forwarded-Proto} and {@code X-Request-ID}.
 */
public sealed interface ProxySubject extends BenchSubject
        permits HeadgateHttp,
                HaproxyHttp,
                NginxHttp,
                CaddyHttp,
                TraefikHttp,
                TracingSubject,
                HeadgateTcp,
                HaproxyTcp,
                NginxStream,
                KernelNat,
                NoProxy {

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
    default ProxyEnvironment place(ProxyEnvironment site) {
        return site;
    }

    /** Whether it can do a row's job at all. */
    default boolean serves(ProxyScenario row) {
        return true;
    }

    /** Returns this subject with that many workers and a name of its own, if it supports that. */
    default Optional<ProxySubject> withWorkers(int count) {
        return Optional.empty();
    }

    /** Writes the configuration into the site's folder and says how to start it in the foreground. */
    ServerLaunch configure(ProxyEnvironment site) throws IOException, InterruptedException;

    /** Those that forward bytes and that the command line names; see {@link BenchSubject#select}. */
    static List<ProxySubject> selectLayer4(BenchArguments arguments, Path root, String defaults) {
        return BenchSubject.select(
                arguments,
                root,
                List.of(
                        new HaproxyTcp(/* splices= */ false),
                        new HaproxyTcp(/* splices= */ true),
                        new NginxStream(/* terminatesTls= */ false),
                        new NginxStream(/* terminatesTls= */ true),
                        new KernelNat(new HeadgateBuild("headgate", root, "")),
                        new NoProxy()),
                defaults,
                HeadgateTcp::new);
    }

    /** Those that read requests and that the command line names; see {@link BenchSubject#select}. */
    static List<ProxySubject> select(BenchArguments arguments, Path root) {
        return BenchSubject.select(
                arguments,
                root,
                List.of(new HaproxyHttp(), new NginxHttp(), new CaddyHttp(), new TraefikHttp()),
                "headgate,haproxy,nginx",
                HeadgateHttp::new);
    }

    /** Returns the programs that the subjects, the backend and the load generators need. */
    static Set<String> programs(List<ProxySubject> subjects) {
        var programs = programsToStart(subjects);
        programs.addAll(List.of("wrk", "h2load", "openssl-newest"));
        return programs;
    }

    /** Returns the programs needed to start the subjects and the backend. */
    static Set<String> programsToStart(List<ProxySubject> subjects) {
        var programs = new LinkedHashSet<>(List.of("nginx", "openssl", "taskset"));
        for (var subject : subjects) {
            switch (subject) {
                case HaproxyHttp _, HaproxyTcp _ -> programs.add("haproxy");
                case CaddyHttp _, TraefikHttp _, NginxStream _ -> programs.add(subject.name());
                case KernelNat _ -> programs.add("nft");
                case NginxHttp _, HeadgateHttp _, HeadgateTcp _, NoProxy _, TracingSubject _ -> {}
            }
        }
        return programs;
    }
}
