package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.Election;
import io.etcd.jetcd.election.NoLeaderException;
import io.etcd.jetcd.election.NotLeaderException;
import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs jetcd's lock and election clients, which call the services, beside etcdctl's client-side recipes. */
class JetcdLockTest extends OverJetcd {
    @Test
    void anElectionReportsItsErrorsAsJetcdsExceptions() throws Exception {
        Election election = client().getElectionClient();
        var leader = end(election.campaign(bytes("election"), lease(), bytes("first")))
                .getLeader();
        end(election.proclaim(leader, bytes("second")));
        assertThat(end(election.leader(bytes("election"))).getKv().getValue()).isEqualTo(bytes("second"));
        end(election.resign(leader));

        assertThatThrownBy(() -> end(election.leader(bytes("election")))).hasCauseInstanceOf(NoLeaderException.class);
        assertThatThrownBy(() -> end(election.proclaim(leader, bytes("third"))))
                .hasCauseInstanceOf(NotLeaderException.class);
    }

    @Tag("system-store")
    @ParameterizedTest
    @ValueSource(strings = {"lock queue", "elect queue etcdctl"})
    void etcdctlQueuesBetweenTwoCallersOfTheService(String command, @TempDir Path directory) throws Exception {
        Counterparts.require("etcdctl");
        Path output = directory.resolve("output");
        var locks = client().getLockClient();
        var first = end(locks.lock(bytes("queue"), lease()));
        Process etcdctl = new ProcessBuilder(("etcdctl --endpoints=" + endpoint() + " " + command).split(" ", -1))
                .redirectOutput(output.toFile())
                .start();
        try (var queue = new QueueClient(server().address())) {
            queue.awaitKeys("queue", 2);
            var last = locks.lock(bytes("queue"), lease());
            queue.awaitKeys("queue", 3);
            assertThat(output).isEmptyFile();

            end(locks.unlock(first.getKey()));
            Await.until("etcdctl's turn", () -> Files.readString(output).startsWith("queue/"));
            assertThat(last).isNotDone();

            etcdctl.destroy();
            end(last);
        } finally {
            etcdctl.destroyForcibly();
        }
    }

    private long lease() throws Exception {
        return end(client().getLeaseClient().grant(600)).getID();
    }
}
