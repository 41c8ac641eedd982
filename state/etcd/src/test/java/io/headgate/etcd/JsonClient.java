package io.headgate.etcd;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A client for the JSON form of the protocol. The protobuf library serializes the requests. */
final class JsonClient implements AutoCloseable {
    /** Methods of one answer. */
    private static final Map<String, String> PATHS = Map.of(
            "Range", "/v3/kv/range",
            "Put", "/v3/kv/put",
            "DeleteRange", "/v3/kv/deleterange",
            "Txn", "/v3/kv/txn",
            "Compact", "/v3/kv/compaction",
            "LeaseGrant", "/v3/lease/grant",
            "LeaseRevoke", "/v3/lease/revoke",
            "LeaseTimeToLive", "/v3/lease/timetolive",
            "LeaseLeases", "/v3/lease/leases");

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String server;

    JsonClient(InetSocketAddress server) {
        this.server = "http://127.0.0.1:" + server.getPort();
    }

    /** An answer: its status, and its JSON without what two clusters cannot have in common. */
    record Answer(int status, JsonElement json) {}

    /** Omits an error's field {@code error} if it repeats {@code message}: Debian's builds of etcd 3.5 lack it. */
    Answer ask(Requests.Step<?, ?> step) throws IOException, InterruptedException {
        Answer answer = ask(Objects.requireNonNull(PATHS.get(step.method().toString())), text(step.request()));
        if (answer.json() instanceof JsonObject body && Objects.equals(body.get("error"), body.get("message"))) {
            body.remove("error");
        }
        return answer;
    }

    Answer ask(String path, String json) throws IOException, InterruptedException {
        var answer = client.send(request(path, json), BodyHandlers.ofString());
        return new Answer(answer.statusCode(), plain(JsonParser.parseString(answer.body())));
    }

    /** The lines of an answer that may never end, as they come. Closing the client ends it. */
    Stream<JsonElement> follow(String path, String json) throws IOException, InterruptedException {
        return client.send(request(path, json), BodyHandlers.ofLines())
                .body()
                .map(line -> plain(JsonParser.parseString(line)));
    }

    private HttpRequest request(String path, String json) {
        return HttpRequest.newBuilder(URI.create(server + path))
                .POST(BodyPublishers.ofString(json))
                .build();
    }

    static String text(MessageOrBuilder message) {
        try {
            return JsonFormat.printer().preservingProtoFieldNames().print(message);
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalArgumentException(impossible);
        }
    }

    private static JsonElement plain(JsonElement json) {
        if (json instanceof JsonObject object) {
            if (object.get("result") instanceof JsonObject one) {
                plain(one);
            }
            if (object.get("header") instanceof JsonObject header) {
                List.of("cluster_id", "member_id", "raft_term").forEach(header::remove);
            }
            if (object.has("grantedTTL")) {
                object.remove("TTL"); // what is left of it
            }
            for (String unordered : List.of("leases", "keys")) {
                if (object.get(unordered) instanceof JsonArray array) {
                    object.add(unordered, sorted(array));
                }
            }
        }
        return json;
    }

    private static JsonArray sorted(JsonArray array) {
        var sorted = new JsonArray();
        StreamSupport.stream(array.spliterator(), /* parallel= */ false)
                .sorted(Comparator.comparing(JsonElement::toString))
                .forEach(sorted::add);
        return sorted;
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
