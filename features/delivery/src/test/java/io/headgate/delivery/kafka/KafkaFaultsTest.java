package io.headgate.delivery.kafka;

import static io.headgate.delivery.kafka.KafkaTestTopics.LIMIT;
import static io.headgate.delivery.kafka.KafkaTestTopics.append;
import static io.headgate.delivery.kafka.KafkaTestTopics.bodies;
import static io.headgate.delivery.kafka.KafkaTestTopics.ends;
import static io.headgate.delivery.kafka.KafkaTestTopics.events;
import static io.headgate.delivery.kafka.KafkaTestTopics.eventually;
import static io.headgate.delivery.kafka.KafkaTestTopics.failureOf;
import static io.headgate.delivery.kafka.KafkaTestTopics.read;
import static io.headgate.delivery.kafka.KafkaTestTopics.readBodies;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.configuration.delivery.KafkaTopicConfig;
import io.headgate.configuration.delivery.KafkaTopicConfig.Sasl;
import io.headgate.configuration.delivery.KafkaTopicConfig.Tls;
import io.headgate.delivery.external.ExternalLog.PartitionEpoch;
import io.headgate.delivery.external.LogObservation;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.PublicationOutcome;
import io.headgate.store.Unavailable;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.KafkaBroker;
import io.headgate.testkit.OpenSslCa;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what takes a timeout, a restart of the broker or more listeners. */
@Tag("exhaustive")
class KafkaFaultsTest {
    private static final String PASSWORD = "se\"cr\\et; x=1";
    private static final int TLS_PORT = FreePorts.next();
    private static final int SASL_PORT = FreePorts.next();

    private static Path directory;
    private static OpenSslCa ca;
    private static KafkaBroker broker;
    private static KafkaTestTopics topics;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        ca = OpenSslCa.selfSigned(directory, "ca", OpenSslCa.CA);
        OpenSslCa server = ca.issue("broker", "subjectAltName=IP:127.0.0.1");
        Path identity = Files.writeString(
                directory.resolve("identity.pem"),
                Files.readString(server.key()) + Files.readString(server.certificate()));
        String module = ".sasl.jaas.config=org.apache.kafka.common.security.";
        broker = KafkaBroker.start(
                directory,
                List.of("SSL://127.0.0.1:" + TLS_PORT, "SASL_SSL://127.0.0.1:" + SASL_PORT),
                "ssl.keystore.type=PEM",
                "ssl.keystore.location=" + identity,
                "ssl.truststore.type=PEM",
                "ssl.truststore.location=" + ca.certificate(),
                "ssl.client.auth=required",
                "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
                "listener.name.sasl_ssl.plain" + module + "plain.PlainLoginModule required user_app=\"plain\";",
                "listener.name.sasl_ssl.scram-sha-256" + module + "scram.ScramLoginModule required;",
                "listener.name.sasl_ssl.scram-sha-512" + module + "scram.ScramLoginModule required;");
        topics = new KafkaTestTopics(broker);
    }

    @AfterAll
    static void stop() {
        if (broker != null) {
            topics.close();
            broker.close();
        }
    }

    private static boolean succeeds(CompletableFuture<?> call) {
        return call.handle((_, failure) -> failure == null).join();
    }

    @Test
    void aLogThatStartsWithoutItsBrokerFailsClearlyAndRecoversAsAnOpenOneDoes() throws Exception {
        KafkaTopicLog open = topics.create("restart");
        append(open, "before");
        broker.close();
        try {
            KafkaTopicLog late = topics.open("restart");
            List<CompletableFuture<PublicationOutcome>> appends = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                appends.add(late.append(events("x".repeat(KafkaWriter.MAX_PENDING_BYTES / 50))));
            }

            assertThat(appends.getLast()).isCompletedExceptionally();
            assertThat(appends.getLast().exceptionNow()).hasMessageContaining("waiting for the brokers");
            assertThat(appends).noneMatch(KafkaFaultsTest::succeeds);
            assertThat(appends)
                    .allMatch(append -> append.exceptionNow() instanceof Unavailable failure && failure.definite());
            assertThat(appends.getFirst().exceptionNow())
                    .hasMessageContainingAll("Kafka topic restart at " + broker.address(), "no response");

            CompletableFuture<PublicationOutcome> unconfirmed = open.append(events("unconfirmed"));
            assertThat(succeeds(unconfirmed)).isFalse();

            broker.restart();
            append(late, "late");
            append(open, "after");
            assertThat(readBodies(open, 0, 3)).containsExactly("before", "late", "after");
        } catch (AssertionError failure) {
            broker.restart();
            throw failure;
        }
    }

    @Test
    void anUnreachableClusterDelaysNoOtherTopic() throws Exception {
        KafkaTopicLog log = topics.create("reachable");
        append(log, "a");
        var nowhere = new KafkaTopicConfig(List.of("127.0.0.1:" + FreePorts.next()), "reachable", null, null);
        CompletableFuture<?> stuck = topics.open(nowhere).read(0, 0, 1, 1);

        assertThat(bodies(read(log, 0, 0))).containsExactly("a");
        assertThat(succeeds(stuck)).isFalse();
    }

    @Test
    void addedPartitionsAreReportedWrittenToAndRead() throws Exception {
        KafkaTopicLog log = topics.create("growing");
        append(log, "a");
        assertThat(readBodies(log, 0, 1)).containsExactly("a");
        assertThat(ends(log).get()).containsExactly(1L);
        topics.admin()
                .createPartitions(Map.of("growing", NewPartitions.increaseTo(2)))
                .all()
                .get();
        Await.until(
                LIMIT, () -> "two partitions", () -> eventually(() -> ends(log)).equals(List.of(1L, 0L)));

        for (String key : List.of("a", "b", "c", "d", "e", "f")) {
            append(log, key);
        }

        assertThat(readBodies(log, 1, 1)).isNotEmpty();
        assertThat(log.offsetsAt(0).get()).containsExactly(0L, 0L);
    }

    @Test
    void aDeletedTopicStaysDeletedAndARecreatedOneIsNotServedFromTheCache() throws Exception {
        KafkaTopicLog log = topics.create("recreated");
        append(log, "old");
        append(log, "older");
        readBodies(log, 0, 2);

        topics.admin().deleteTopics(List.of("recreated")).all().get();
        Await.until(
                LIMIT,
                () -> "the topic is missing",
                () -> log.observe()
                        .handle((_, failure) -> failure != null && failure.getCause() instanceof EventStoreRejection)
                        .join());
        assertThat(failureOf(() -> log.append(events("lost")))).hasMessageContaining("does not exist");
        append(topics.create("recreated"), "new");

        log.restartReads((_, _, _) -> {});
        assertThat(read(log, 0, 2).end()).isEqualTo(1);
        assertThat(bodies(read(log, 0, 0))).containsExactly("new");
    }

    @Test
    void afterAPowerCutTheOldEpochEndsWhereTheLogWasCut() throws Exception {
        KafkaTopicLog log = topics.create("cut", 2, Map.of());
        List<Path> segments = new ArrayList<>();
        for (int partition = 0; partition < 2; partition++) {
            segments.add(directory.resolve("data/cut-" + partition + "/00000000000000000000.log"));
        }
        append(log, "a");
        int cut = Files.size(segments.getFirst()) > 0 ? 0 : 1;
        long synced = Files.size(segments.get(cut));
        append(log, "a");
        LogObservation before = eventually(log::observe);

        broker.close();
        try (var file = FileChannel.open(segments.get(cut), StandardOpenOption.WRITE)) {
            file.truncate(synced);
        }
        broker.restart();
        Await.until(LIMIT, () -> "an append", () -> succeeds(log.append(events("a"))));
        append(log, "a");

        var lost = new PartitionEpoch(
                cut, requireNonNull(before.available().get(cut)).epoch());
        var empty = new PartitionEpoch(1 - cut, lost.epoch());
        assertThat(eventually(() -> log.endsOf(Set.of(lost, empty)))).isEqualTo(Map.of(lost, 1L, empty, 0L));
        LogObservation after = eventually(log::observe);
        assertThat(after.logId()).isNotEmpty().isEqualTo(before.logId());
        assertThat(requireNonNull(after.available().get(cut)).epoch()).isGreaterThan(lost.epoch());
    }

    @Test
    void tlsVerifiesTheBrokerAndPresentsTheClientsCertificate() throws Exception {
        topics.create("tls");
        OpenSslCa client = ca.issue("client");
        Path otherCa = OpenSslCa.selfSigned(directory, "other", OpenSslCa.CA).certificate();

        KafkaTopicLog log = overTls("127.0.0.1", new Tls(ca.certificate(), client.certificate(), client.key()));
        append(log, "a");

        assertThat(readBodies(log, 0, 1)).containsExactly("a");
        assertThat(failureOf(overTls("127.0.0.1", new Tls(otherCa, client.certificate(), client.key()))::observe))
                .hasMessageContainingAll("SSL handshake failed", "not signed by a trusted CA");
        assertThat(failureOf(
                        overTls("localhost", new Tls(ca.certificate(), client.certificate(), client.key()))::observe))
                .hasMessageContainingAll("SSL handshake failed", "localhost");
    }

    private static KafkaTopicLog overTls(String host, Tls tls) {
        return topics.open(new KafkaTopicConfig(List.of(host + ":" + TLS_PORT), "tls", tls, /* sasl= */ null));
    }

    @Test
    void everyMechanismLogsInAndAWrongPasswordIsReportedWithoutBeingShown() throws Exception {
        topics.create("sasl");
        for (ScramMechanism scram : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
            var credential = new UserScramCredentialUpsertion("app", new ScramCredentialInfo(scram, 4096), PASSWORD);
            topics.admin().alterUserScramCredentials(List.of(credential)).all().get();
        }
        Path file = directory.resolve("password");
        var tls = new Tls(ca.certificate(), /* certificate= */ null, /* key= */ null);

        for (String mechanism : List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512")) {
            Files.writeString(file, "wrong\"\nsecret");
            KafkaTopicLog log = topics.open(new KafkaTopicConfig(
                    List.of("127.0.0.1:" + SASL_PORT), "sasl", tls, new Sasl(mechanism, "app", file)));
            assertThat(failureOf(log::observe))
                    .hasMessageContaining("Authentication failed")
                    .hasMessageNotContainingAny("wrong", "secret")
                    .hasNoCause();

            Files.writeString(file, (mechanism.equals("PLAIN") ? "plain" : PASSWORD) + "\n");
            Await.until(LIMIT, () -> "a login by " + mechanism, () -> succeeds(log.append(events(mechanism))));
        }
    }

    @Test
    void aRejectedTimestampNamesTheClockAndStoresNothing() throws Exception {
        KafkaTopicLog log = topics.create("strict-time", 1, Map.of("message.timestamp.before.max.ms", "0"));

        assertThatThrownBy(() -> {
                    // A record that is written within its own millisecond is accepted.
                    for (int i = 0; i < 100; i++) {
                        append(log, "a");
                    }
                })
                .rootCause()
                .isInstanceOfSatisfying(
                        Unavailable.class,
                        failure -> assertThat(failure.definite()).isTrue())
                .hasMessageContaining("Synchronise the clocks");
    }
}
