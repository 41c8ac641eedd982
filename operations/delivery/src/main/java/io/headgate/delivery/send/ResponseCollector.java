package io.headgate.delivery.send;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.headgate.delivery.model.AttemptResult;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.exchange.OutboundRequest;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.RetryAfter;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * Turns a response into the result of its attempt. The status decides: a body that is too long, too slow or broken
 * does not change it. Confined to the event loop that runs the attempt, except for {@link #result}.
 */
final class ResponseCollector implements OutboundRequest.Receiver {
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Z}]+");

    private final CompletableFuture<AttemptResult> result = new CompletableFuture<>();
    private final ByteSink excerpt = new ByteSink(0);
    private int status;
    private long retryAfterMillis;
    private long bodyBytes;

    CompletableFuture<AttemptResult> result() {
        return result;
    }

    @Override
    public void onHead(ResponseHead head) {
        status = head.status();
        retryAfterMillis = NANOSECONDS.toMillis(RetryAfter.nanos(head));
    }

    @Override
    public boolean onBody(ByteBuf data, int from, int length) {
        if (status >= 400) {
            int kept = Math.min(length, SendLimits.MAX_DETAIL_BYTES - excerpt.length());
            excerpt.ensure(kept);
            data.getBytes(from, excerpt.bytes(), excerpt.length(), kept);
            excerpt.advance(kept);
        }
        bodyBytes += length;
        if (bodyBytes > SendLimits.MAX_BODY_BYTES) {
            onEnd();
            return false;
        }
        return true;
    }

    @Override
    public void onEnd() {
        boolean isRedirect = status / 100 == 3;
        complete(isRedirect ? "redirects are not followed" : new String(excerpt.bytes(), 0, excerpt.length(), UTF_8));
    }

    @Override
    public void onFailure(String reason) {
        if (status == 0) {
            complete(reason);
        } else {
            onEnd();
        }
    }

    void onNotSent() {
        result.complete(AttemptResult.NOT_SENT);
    }

    private void complete(String detail) {
        String printable = UNPRINTABLE.matcher(detail).replaceAll(" ").strip();
        result.complete(new AttemptResult(status, retryAfterMillis, printable));
    }
}
