package io.headgate.bench.store;

import io.headgate.bench.harness.Arguments;
import io.headgate.bench.harness.Contender;
import io.headgate.bench.process.Launch;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A replicated store under measurement: how one member of its cluster is started. It serves etcd's v3 API over gRPC.
 */
sealed interface StoreSubject extends Contender permits EtcdStore, HeadgateStore {

    /** How to start a member in the foreground, the first time or with the data that it left. */
    Launch launch(Member member, List<Member> cluster);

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

    /** Those that the command line names; see {@link Contender#select}. */
    static List<StoreSubject> select(Arguments arguments, Path root) {
        return Contender.select(
                arguments,
                root,
                List.of(new EtcdStore("etcd", /* isPeer= */ true), new EtcdStore("etcd-again", /* isPeer= */ false)),
                "headgate,etcd",
                HeadgateStore::new);
    }

    /** Returns the programs that the subjects need, and etcdctl, which verifies every store. */
    static Set<String> programs(List<StoreSubject> subjects) {
        var programs = new LinkedHashSet<>(List.of("etcdctl"));
        for (var subject : subjects) {
            switch (subject) {
                case EtcdStore _ -> programs.add("etcd");
                case HeadgateStore _ -> {}
            }
        }
        return programs;
    }
}
