package io.headgate.bench.store;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.process.ServerLaunch;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** A replicated store under test, which serves etcd's v3 API over gRPC. Provides the command that starts one member. */
sealed interface StoreSubject extends BenchSubject permits EtcdSubject, HeadgateStoreSubject {

    /** How to start a member in the foreground, the first time or with the data that it left. */
    ServerLaunch launch(Member member, List<Member> cluster);

    /** Returns the file that holds a member's keys and values. */
    Path dataFile(Member member);

    /** Returns the options that set the size of a member's page cache; none if it has no cache of its own. */
    List<String> cache(long bytes);

    /**
     * A member of a cluster.
     *
     * @param data its folder, which only the member writes into
     */
    record Member(String name, Path data, int clientPort, int peerPort) {
        String clientUrl() {
            return "http://127.0.0.1:" + clientPort;
        }

        String peerUrl() {
            return "http://127.0.0.1:" + peerPort;
        }
    }

    /** {@code n1=http://127.0.0.1:1,n2=…}, as both programs want to know their peers. */
    static String peers(List<Member> cluster) {
        return String.join(
                ",",
                cluster.stream()
                        .map(member -> member.name() + "=" + member.peerUrl())
                        .toList());
    }

    /** Those that the command line names; see {@link BenchSubject#select}. */
    static List<StoreSubject> select(BenchArguments arguments, Path root) {
        return BenchSubject.select(
                arguments,
                root,
                List.of(
                        new EtcdSubject("etcd", /* isPeer= */ true),
                        new EtcdSubject("etcd-again", /* isPeer= */ false)),
                "headgate,etcd",
                HeadgateStoreSubject::new);
    }

    /** Returns the programs that the subjects need, and etcdctl, which verifies every store. */
    static Set<String> programs(List<StoreSubject> subjects) {
        var programs = new LinkedHashSet<>(List.of("etcdctl"));
        for (var subject : subjects) {
            switch (subject) {
                case EtcdSubject _ -> programs.add("etcd");
                case HeadgateStoreSubject _ -> {}
            }
        }
        return programs;
    }
}
