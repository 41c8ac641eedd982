package io.headgate.etcd;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.protobuf.ByteString;
import io.headgate.etcd.EtcdProto.CompactionRequest;
import io.headgate.etcd.EtcdProto.DeleteRangeRequest;
import io.headgate.etcd.EtcdProto.LeaseLeasesRequest;
import io.headgate.etcd.EtcdProto.LeaseRevokeRequest;
import io.headgate.etcd.EtcdProto.LeaseStatus;
import io.headgate.etcd.EtcdProto.PutRequest;
import io.headgate.etcd.EtcdProto.RangeRequest;
import io.headgate.etcd.EtcdProto.RequestOp;
import io.headgate.etcd.EtcdProto.TxnRequest;
import io.headgate.etcd.EtcdProto.WatchCreateRequest;
import io.headgate.etcd.EtcdProto.WatchResponse;
import io.headgate.etcd.Requests.Step;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends the same requests to a real etcd and to Headgate's server, and checks that the responses are equal field by
 * field. Both stores are shared by all test cases. Each case starts with no keys and no leases, at equal revisions,
 * with all earlier revisions compacted.
 */
@Tag("system-store")
class DifferentialTest {
    private static final long NEVER_COMPARED_FOR_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final ByteString LEAST = ByteString.copyFrom(new byte[1]);
    private static final RangeRequest ALL =
            RangeRequest.newBuilder().setKey(LEAST).setRangeEnd(LEAST).build();

    @TempDir
    private static Path folder;

    private static RealEtcd etcd;
    private static EphemeralServer server;
    private static EtcdClient theirs;
    private static EtcdClient ours;
    private static JsonClient theirJson;
    private static JsonClient ourJson;

    @BeforeAll
    static void start() throws Exception {
        etcd = RealEtcd.start(folder);
        server = EphemeralServer.start();
        theirs = EtcdClient.to(etcd.address());
        ours = EtcdClient.to(server.address());
        theirJson = new JsonClient(etcd.address());
        ourJson = new JsonClient(server.address());
    }

    @AfterAll
    static void stop() {
        if (etcd != null) {
            theirs.close();
            ours.close();
            theirJson.close();
            ourJson.close();
            server.close();
            etcd.close();
        }
    }

    @HegelTest(testCases = 100)
    void requestsAreAnsweredAsEtcdAnswersThem(TestCase tc) {
        var requests = new Requests(level());
        int steps = tc.draw(integers(1, 20));
        for (int step = 0; step < steps; step++) {
            // Compaction comes seldom, so that there is something to compact.
            Step<?, ?> drawn = tc.draw(integers(0, 15)) == 0
                    ? new Step<>(EtcdClient.COMPACT, tc.draw(requests.compactions()))
                    : tc.draw(requests.steps(), "step");
            Object their = drawn.ask(theirs);
            tc.classify(drawn.method().descriptor().getBareMethodName() + (their instanceof String ? " " + their : ""));
            assertThat(drawn.ask(ours)).as(drawn.toString()).isEqualTo(their);
        }
    }

    @HegelTest(testCases = 60)
    void requestsInJsonAreAnsweredAsEtcdAnswersThem(TestCase tc) throws Exception {
        var requests = new Requests(level());
        int steps = tc.draw(integers(1, 20));
        for (int step = 0; step < steps; step++) {
            Step<?, ?> drawn = tc.draw(requests.steps(), "step");
            JsonClient.Answer their = theirJson.ask(drawn);
            tc.classify(drawn.method() + " " + their.status());
            assertThat(ourJson.ask(drawn)).as(drawn.toString()).isEqualTo(their);
        }
    }

    @Test
    void aWatchInJsonTellsWhatEtcdTells() throws Exception {
        long base = level();
        for (EtcdClient side : List.of(theirs, ours)) {
            put(side);
            deleteAll(side);
        }
        String create =
                "{\"create_request\":{\"key\":\"AA==\",\"prev_kv\":true,\"start_revision\":\"" + (base + 1) + "\"}}";
        List<JsonElement> their = followed(etcd.address(), create);
        assertThat(followed(server.address(), create)).isEqualTo(their);
        assertThat(their.getLast().toString()).contains("\"type\":\"DELETE\"");
    }

    /** That the watch is there, and both events. */
    private static List<JsonElement> followed(InetSocketAddress address, String create) throws Exception {
        try (var client = new JsonClient(address)) {
            return client.follow("/v3/watch", create).limit(2).toList();
        }
    }

    /** Whether they are taken, and what they leave behind, of which the last step of each tells. */
    @HegelTest(testCases = 100)
    void transactionsInWhichPutsAndDeletesMeetAreTakenOrRefusedAsByEtcd(TestCase tc) {
        level();
        int txns = tc.draw(integers(1, 5));
        for (int txn = 0; txn < txns; txn++) {
            var drawn = new Step<>(EtcdClient.TXN, tc.draw(Requests.crowdedTxns(), "txn"));
            Object their = drawn.ask(theirs);
            tc.classify(their instanceof String refused ? refused : "taken");
            assertThat(drawn.ask(ours)).as(drawn.toString()).isEqualTo(their);
            ask(new Step<>(EtcdClient.RANGE, ALL));
        }
    }

    @HegelTest(testCases = 60)
    void watchesTellWhatEtcdTells(TestCase tc) throws Exception {
        var requests = new Requests(level());
        try (var their = new RecordedStream(theirs);
                var our = new RecordedStream(ours)) {
            long watches = 0;
            int steps = tc.draw(integers(1, 20));
            for (int step = 0; step < steps; step++) {
                switch (tc.draw(integers(0, 9))) {
                    case 0, 1, 2 -> {
                        WatchCreateRequest create = tc.draw(requests.watches(), "watch");
                        long created = ++watches;
                        for (RecordedStream side : List.of(their, our)) {
                            side.create(create);
                            side.await(_ -> side.created() == created);
                        }
                    }
                    case 3 -> {
                        // What a watch that ends was still to be told is up to the server.
                        assertToldTheSame(their, our);
                        long id = tc.draw(integers(0, 3), "cancel");
                        their.cancel(id);
                        our.cancel(id);
                        assertToldTheSame(their, our);
                    }
                    case 4 -> {
                        // Likewise what a watch that compaction overtakes has been told by then.
                        assertToldTheSame(their, our);
                        ask(tc.draw(requests.compactions().map(c -> new Step<>(EtcdClient.COMPACT, c)), "compact"));
                    }
                    default -> ask(tc.draw(requests.steps(), "step"));
                }
            }
            // A last event for everybody who still watches, so that surplus events would be seen before it.
            assertToldTheSame(their, our);
            for (String key : List.of("a", "ab", "b", "c")) {
                ask(new Step<>(
                        EtcdClient.PUT,
                        PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(ByteString.copyFromUtf8("last"))
                                .build()));
            }
            assertToldTheSame(their, our);
        }
    }

    @Test
    void aHalfClosedWatchFromTheCompactionRevisionReportsDeletesAndLaterEvents() throws Exception {
        long compacted = level();
        var watch = WatchCreateRequest.newBuilder()
                .setKey(LEAST)
                .setStartRevision(compacted)
                .setPrevKv(true)
                .build();
        try (var their = new RecordedStream(theirs);
                var our = new RecordedStream(ours)) {
            for (RecordedStream side : List.of(their, our)) {
                side.create(watch);
                side.halfClose();
                side.await(answers -> answers.size() == 2);
            }
            put(theirs);
            put(ours);
            for (RecordedStream side : List.of(their, our)) {
                side.await(answers -> answers.size() == 3);
            }
            assertThat(our.told()).isEqualTo(their.told());
            assertThat(our.answers().get(1).getEvents(0).getType()).isEqualTo(KvProto.Event.EventType.DELETE);
        }
    }

    /** etcd accepts such a transaction only if the deleted range has no end. */
    @Test
    void aKeyThatATransactionDeletesAndPutsAgainIsCreatedWithoutAPreviousValue() throws Exception {
        long compacted = level();
        var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
        var delete = DeleteRangeRequest.newBuilder().setKey(put.getKey()).setRangeEnd(LEAST);
        var recreate = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put));
        ask(new Step<>(EtcdClient.PUT, put));
        ask(new Step<>(EtcdClient.TXN, recreate.build()));
        var watch = WatchCreateRequest.newBuilder()
                .setKey(put.getKey())
                .setStartRevision(compacted + 1)
                .setPrevKv(true)
                .build();
        try (var their = new RecordedStream(theirs);
                var our = new RecordedStream(ours)) {
            their.create(watch);
            our.create(watch);

            assertToldTheSame(their, our);
            assertThat(our.answers())
                    .flatExtracting(WatchResponse::getEventsList)
                    .extracting(KvProto.Event::hasPrevKv)
                    .containsExactly(false, true, false);
        }
    }

    /** etcd lists several checks in a random order, so the lines are compared as a set. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "/livez",
                "/livez?verbose",
                "/livez/serializable_read?verbose&exclude=serializable_read",
                "/readyz",
                "/readyz?verbose&exclude=non_learner&exclude=unknown",
                "/readyz/linearizable_read",
                "/readyz/data_corruption?verbose"
            })
    void probesRespondAsEtcdDoes(String path) throws Exception {
        HttpResponse<String> their = get(etcd.address(), path);
        HttpResponse<String> our = get(server.address(), path);

        assertThat(our.statusCode()).isEqualTo(their.statusCode());
        assertThat(our.headers().firstValue("content-type"))
                .isEqualTo(their.headers().firstValue("content-type"));
        assertThat(our.body().split("\n", -1))
                .containsExactlyInAnyOrder(their.body().split("\n", -1));
    }

    private static HttpResponse<String> get(InetSocketAddress address, String path) throws Exception {
        try (var client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            URI uri = URI.create("http://127.0.0.1:" + address.getPort() + path);
            return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    private static void ask(Step<?, ?> step) {
        assertThat(step.ask(ours)).as(step.toString()).isEqualTo(step.ask(theirs));
    }

    /**
     * Waits until both have told the same; what they differ in is compared when they still do after a while. Our server
     * says when it has told all; etcd looks ten times a second for what watches from earlier revisions missed, and does
     * not.
     */
    private static void assertToldTheSame(RecordedStream their, RecordedStream our) throws Exception {
        our.settle();
        long beganNanos = System.nanoTime();
        while (!our.told().equals(their.told())) {
            if (System.nanoTime() - beganNanos > NEVER_COMPARED_FOR_NANOS) {
                assertThat(our.told()).isEqualTo(their.told());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    /** Empties both stores and brings them to the same revision, which it returns and before which all is compacted. */
    private static long level() {
        for (EtcdClient side : List.of(theirs, ours)) {
            for (LeaseStatus lease : side.call(EtcdClient.LEASES, LeaseLeasesRequest.getDefaultInstance())
                    .getLeasesList()) {
                side.call(
                        EtcdClient.REVOKE,
                        LeaseRevokeRequest.newBuilder().setID(lease.getID()).build());
            }
            deleteAll(side);
            put(side);
        }
        while (revision(theirs) != revision(ours)) {
            put(revision(theirs) < revision(ours) ? theirs : ours);
        }
        deleteAll(theirs);
        deleteAll(ours);
        long base = revision(theirs);
        var compaction = CompactionRequest.newBuilder()
                .setRevision(base)
                .setPhysical(true)
                .build();
        theirs.call(EtcdClient.COMPACT, compaction);
        ours.call(EtcdClient.COMPACT, compaction);
        return base;
    }

    private static void put(EtcdClient side) {
        side.call(EtcdClient.PUT, PutRequest.newBuilder().setKey(LEAST).build());
    }

    private static void deleteAll(EtcdClient side) {
        side.call(
                EtcdClient.DELETE,
                DeleteRangeRequest.newBuilder().setKey(LEAST).setRangeEnd(LEAST).build());
    }

    private static long revision(EtcdClient side) {
        return side.call(
                        EtcdClient.RANGE,
                        RangeRequest.newBuilder().setKey(LEAST).build())
                .getHeader()
                .getRevision();
    }
}
