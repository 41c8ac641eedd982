package io.headgate.etcd;

import io.headgate.grpcjson.GrpcPortExchange;
import io.headgate.store.Alarm;
import io.headgate.store.Member;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Serves etcd's {@code /health} and {@code /version}. Called on any event loop. */
final class HealthAndVersionEndpoint implements HttpEndpoint {
    private static final String HEALTH = "/health";
    private static final String VERSION = "/version";

    /** Only the cluster lets anybody wait. */
    private static final Page TOO_LATE = Page.unreadable(EtcdError.TIMEOUT.text());

    private final Member member;

    HealthAndVersionEndpoint(Member member) {
        this.member = member;
    }

    /** An answer: a status and text in JSON. */
    private record Page(HttpResponseStatus status, String text) {
        static Page healthy() {
            return new Page(HttpResponseStatus.OK, "{\"health\":\"true\",\"reason\":\"\"}");
        }

        /** @param reason letters, digits, spaces and colons only */
        static Page unhealthy(String reason) {
            return new Page(
                    HttpResponseStatus.SERVICE_UNAVAILABLE, "{\"health\":\"false\",\"reason\":\"" + reason + "\"}");
        }

        /** Nothing can be read that the cluster agreed on, for this reason. */
        static Page unreadable(String reason) {
            return unhealthy("QGET ERROR:" + reason);
        }

        static Page version() {
            return new Page(
                    HttpResponseStatus.OK,
                    "{\"etcdserver\":\"" + MaintenanceService.API_VERSION + "\",\"etcdcluster\":\"3.5.0\"}");
        }
    }

    @Override
    public boolean knows(String path) {
        return path.equals(HEALTH) || path.equals(VERSION);
    }

    @Override
    public void answer(GrpcPortExchange exchange, QueryStringDecoder asked) {
        CompletableFuture<Page> page =
                asked.path().equals(HEALTH) ? health(asked) : CompletableFuture.completedFuture(Page.version());
        Future<?> limit = exchange.loop()
                .schedule(() -> page.complete(TOO_LATE), EtcdLimits.HEALTH.toNanos(), TimeUnit.NANOSECONDS);
        page.thenAcceptAsync(
                answer -> {
                    limit.cancel(/* mayInterruptIfRunning= */ false);
                    exchange.answerWithDate(answer.status, Unpooled.copiedBuffer(answer.text, StandardCharsets.UTF_8));
                },
                exchange.loop());
    }

    /**
     * Healthy is who has no alarm, knows a leader, and can read what the cluster agreed on. {@code exclude} names an
     * alarm that does not matter, {@code serializable=true} asks for this member alone.
     */
    private CompletableFuture<Page> health(QueryStringDecoder query) {
        List<String> excluded = query.parameters().getOrDefault("exclude", List.of());
        for (Alarm alarm : member.status().alarms()) {
            String name = name(alarm.kind());
            if (!excluded.contains(name)) {
                return CompletableFuture.completedFuture(Page.unhealthy("ALARM " + name));
            }
        }
        if (query.parameters().getOrDefault("serializable", List.of()).contains("true")) {
            return CompletableFuture.completedFuture(Page.healthy());
        }
        if (member.status().leader() == 0) {
            return CompletableFuture.completedFuture(Page.unhealthy("RAFT NO LEADER"));
        }
        return member.readIndex()
                .thenApply(_ -> Page.healthy())
                .exceptionally(failed -> Page.unreadable(
                        String.valueOf(UnaryHandler.statusOf(failed).getDescription())));
    }

    private static String name(Alarm.Kind kind) {
        return switch (kind) {
            case NO_SPACE -> "NOSPACE";
            case CORRUPT -> "CORRUPT";
        };
    }
}
