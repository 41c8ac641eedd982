package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.headgate.etcd.ElectionProto.LeaderKey;
import io.headgate.etcd.ElectionProto.ProclaimRequest;
import io.headgate.etcd.ElectionProto.ProclaimResponse;
import io.headgate.etcd.ElectionProto.ResignRequest;
import io.headgate.etcd.ElectionProto.ResignResponse;
import io.headgate.etcd.EtcdProto.LeaseTimeToLiveRequest;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the same Lock and Election calls against a real etcd and Headgate, and compares all responses and errors. */
@Tag("system-store")
class ConcurrencyDifferentialTest {
    @Test
    void responsesErrorsAndKeysEqualThoseOfEtcd(@TempDir Path directory) throws Exception {
        try (var etcd = RealEtcd.start(directory);
                var server = EphemeralServer.start()) {
            assertThat(transcript(server.address())).containsExactlyElementsOf(transcript(etcd.address()));
        }
    }

    @Test
    @Tag("exhaustive")
    void callsHaveTheRightsOfTheirUserAsInEtcd(@TempDir Path directory) throws Exception {
        try (var etcd = RealEtcd.start(directory);
                var server = EphemeralServer.start()) {
            assertThat(asUsers(server.address())).containsExactlyElementsOf(asUsers(etcd.address()));
        }
    }

    private static List<Object> asUsers(InetSocketAddress address) throws Exception {
        List<Object> transcript = new ArrayList<>();
        try (var anonymous = new QueueClient(address);
                var app = new QueueClient(address)) {
            anonymous.grant(0xa, 0xb, 0xc);
            LeaderKey foreign = anonymous.campaign("other", 0xc, "").response().getLeader();
            anonymous.enableAuth("app", "app/");
            app.logIn("app");

            transcript.add(app.lock("app", 0xa).next());
            var candidate = app.campaign("app", 0xb, "value");
            app.awaitKeys("app", 2);
            transcript.add(app.unlock("app/a").next());
            transcript.add(candidate.next());
            transcript.add(app.leader("app").next());

            transcript.add(app.lock("other", 0xa).next());
            transcript.add(app.unlock("other/c").next());
            transcript.add(app.campaign("other", 0xa, "").next());
            transcript.add(app.leader("other").next());
            transcript.add(app.proclaim(foreign, "").next());
            transcript.add(app.resign(foreign).next());
        }
        return transcript;
    }

    private static List<Object> transcript(InetSocketAddress address) throws Exception {
        List<Object> transcript = new ArrayList<>();
        try (var client = new QueueClient(address);
                var json = new JsonClient(address)) {
            client.grant(0xa, 0xb, 0xc, 0xd, -0x1f);
            locks(client, transcript::add);
            elections(client, transcript::add);
            errors(client, transcript::add);
            gateway(json, transcript::add);
            defaultLease(client, transcript::add);
        }
        return transcript;
    }

    private static void locks(QueueClient client, Consumer<Object> record) throws Exception {
        record.accept(client.lock("lock", 0xb).next());
        record.accept(client.lock("lock", 0xb).next());
        var expiring = client.lock("lock", 0xd);
        client.awaitKeys("lock", 2);
        var cancelled = client.lock("lock", 0xc);
        client.awaitKeys("lock", 3);
        var patient = client.lock("lock", 0xa);
        record.accept(client.awaitKeys("lock", 4));

        cancelled.cancel();
        record.accept(client.awaitKeys("lock", 3));
        client.revoke(0xd);
        record.accept(patient.isWaiting());
        record.accept(client.unlock("lock/b").next());
        record.accept(expiring.next());
        record.accept(patient.next());
        record.accept(client.unlock("lock/a").next());
        record.accept(client.unlock("lock/a").next());

        record.accept(client.lock("", -0x1f).next());
    }

    private static void elections(QueueClient client, Consumer<Object> record) throws Exception {
        record.accept(client.leader("election").next());
        var first = client.campaign("election", 0xb, "first").response();
        record.accept(first);
        var observer = client.observe("election");
        record.accept(observer.next());
        record.accept(client.proclaim(first.getLeader(), "proclaimed").next());
        record.accept(observer.next());
        record.accept(client.campaign("election", 0xb, "proclaimed").next());
        record.accept(client.campaign("election", 0xb, "campaigned again").next());
        record.accept(observer.next());

        var cancelled = client.campaign("election", 0xc, "cancelled");
        client.awaitKeys("election", 2);
        var second = client.campaign("election", 0xa, "second");
        record.accept(client.awaitKeys("election", 3));
        cancelled.cancel();
        record.accept(client.awaitKeys("election", 2));
        record.accept(client.leader("election").next());

        record.accept(client.resign(first.getLeader()).next());
        var successor = second.response();
        record.accept(successor);
        record.accept(observer.next());
        record.accept(client.proclaim(first.getLeader(), "deposed").next());
        record.accept(client.resign(first.getLeader()).next());
        record.accept(client.resign(successor.getLeader()).next());
        record.accept(client.campaign("election", 0xc, "after a vacancy").next());
        record.accept(observer.next());
        observer.cancel();
    }

    private static void errors(QueueClient client, Consumer<Object> record) throws Exception {
        String tooLarge = "x".repeat(EtcdLimits.REQUEST_BYTES + 1);
        LeaderKey leader = client.campaign("errors", 0xa, "").response().getLeader();
        LeaderKey noKey = leader.toBuilder().setKey(ByteString.EMPTY).build();
        record.accept(client.lock("errors", 404).next());
        record.accept(client.unlock("").next());
        record.accept(client.campaign("errors", 404, "").next());
        record.accept(client.campaign("errors", 0xb, tooLarge).next());
        record.accept(client.proclaim(leader, tooLarge).next());
        record.accept(
                client.proclaim(leader.toBuilder().setLease(404).build(), "").next());
        record.accept(client.proclaim(leader.toBuilder().setRev(1).build(), "").next());
        record.accept(client.proclaim(noKey, "").next());
        record.accept(client.resign(noKey).next());
        record.accept(client.resign(leader.toBuilder().setRev(1).build()).next());
        record.accept(
                client.election("Proclaim", ProclaimRequest.getDefaultInstance(), ProclaimResponse.getDefaultInstance())
                        .next());
        record.accept(client.election("Resign", ResignRequest.getDefaultInstance(), ResignResponse.getDefaultInstance())
                .next());
        record.accept(client.keys("errors"));
    }

    /** In Base64, "anNvbg==" is "json" and "anNvbi9h" is "json/a". */
    private static void gateway(JsonClient client, Consumer<Object> record) throws Exception {
        String name = "{\"name\": \"anNvbg==\"}";
        record.accept(post(client, "lock/lock", "{\"name\": \"anNvbg==\", \"lease\": 10}"));
        record.accept(post(client, "lock/lock", "{\"name\": \"anNvbg==\", \"lease\": 404}"));
        record.accept(post(client, "lock/unlock", "{\"key\": \"anNvbi9h\"}"));
        record.accept(post(client, "election/leader", name));
        var won = post(client, "election/campaign", "{\"name\": \"anNvbg==\", \"lease\": 10, \"value\": \"MQ==\"}");
        record.accept(won);
        String leader = "{\"leader\": " + won.json().getAsJsonObject().get("leader");
        try (var lines = client.follow("/v3/election/observe", name)) {
            var observed = lines.iterator();
            record.accept(observed.next());
            record.accept(post(client, "election/proclaim", leader + ", \"value\": \"Mg==\"}"));
            record.accept(observed.next());
        }
        record.accept(post(client, "election/leader", name));
        record.accept(post(client, "election/resign", leader + "}"));
        record.accept(post(client, "election/resign", "{}"));
    }

    private static JsonClient.Answer post(JsonClient client, String path, String json) throws Exception {
        JsonClient.Answer answer = client.ask("/v3/" + path, json);
        // Debian's builds of etcd lack this copy of the message.
        ((JsonObject) answer.json()).remove("error");
        return answer;
    }

    private static void defaultLease(QueueClient client, Consumer<Object> record) throws Exception {
        String key = client.lock("default", 0).response().getKey().toStringUtf8();
        var request = LeaseTimeToLiveRequest.newBuilder().setID(Long.parseLong(key.substring("default/".length()), 16));
        record.accept(
                client.etcd().call(EtcdClient.TIME_TO_LIVE, request.build()).getGrantedTTL());
    }
}
