package io.headgate.bench.overload;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One connection of the crowd, with one request. Confined to the crowd's event loop. */
final class CrowdClient implements PacedConnection.Listener {
    private static final int CONNECT_TIMEOUT_SECONDS = 10;

    /** Longer than the subjects' timeouts, so that those show first. */
    private static final int STALL_TIMEOUT_SECONDS = 120;

    private static final int MAX_ABORT_SECONDS = 8;

    private final ClientKind kind;
    private final RequestPlan request;
    private final BiConsumer<TransferOutcome, String> onOutcome;
    private final PacedConnection connection;
    private final PacedConnection.Departure departure;
    private int secondsUntilAbort;
    private int secondsWithoutProgress;
    private boolean isConnected;
    private boolean hasEnded;
    private int uploadAllowanceBytes;
    private long uploadedBytes;
    private @Nullable BodyVerifier response;

    /** Starts to connect. {@code onOutcome} is called once, with the outcome and its cause. */
    CrowdClient(
            ClientKind kind,
            RandomGenerator random,
            Function<PacedConnection.Listener, PacedConnection> connect,
            BiConsumer<TransferOutcome, String> onOutcome) {
        this.kind = kind;
        this.onOutcome = onOutcome;
        request = RequestPlan.generate(kind, random);
        var departures = PacedConnection.Departure.values();
        departure = departures[random.nextInt(departures.length)];
        secondsUntilAbort = kind.aborts() ? random.nextInt(2, MAX_ABORT_SECONDS + 1) : Integer.MAX_VALUE;
        connection = connect.apply(this);
    }

    /** Advances by one second. */
    void tick() {
        if (++secondsWithoutProgress > (isConnected ? STALL_TIMEOUT_SECONDS : CONNECT_TIMEOUT_SECONDS)) {
            onFailure("timeout");
        } else if (isConnected && --secondsUntilAbort == 0) {
            end(TransferOutcome.LEFT, "", departure);
        } else if (isConnected) {
            transfer();
        }
    }

    void stop() {
        end(TransferOutcome.LEFT, "", PacedConnection.Departure.CLOSE);
    }

    private void transfer() {
        uploadAllowanceBytes = request.bytesPerSecond();
        connection.allowReading(request.bytesPerSecond());
        onWritable();
    }

    @Override
    public void onConnected() {
        if (hasEnded) {
            return;
        }
        isConnected = true;
        if (kind == ClientKind.ABORT_HEAD) {
            connection.sendPartialHead(request);
        } else {
            connection.sendHead(request);
        }
        transfer();
    }

    @Override
    public void onWritable() {
        SeededBody upload = request.upload();
        while (upload != null && isConnected && !hasEnded && uploadedBytes < upload.length()) {
            int bytes = Math.min(uploadAllowanceBytes, connection.sendableBytes());
            if (bytes == 0) {
                return;
            }
            ByteBuf part = Unpooled.wrappedBuffer(upload.part(uploadedBytes, bytes));
            uploadedBytes += part.readableBytes();
            uploadAllowanceBytes -= part.readableBytes();
            secondsWithoutProgress = 0;
            connection.sendBody(part, uploadedBytes == upload.length());
        }
    }

    @Override
    public void onHead(int status, String encoding) {
        if (status != 200) {
            TransferOutcome outcome = status == 503 ? TransferOutcome.REJECTED : TransferOutcome.ABORTED;
            end(outcome, "status " + status, PacedConnection.Departure.CLOSE);
        } else if (!hasEnded) {
            response = new BodyVerifier(request.response(), encoding);
        }
    }

    @Override
    public void onBody(ByteBuf part) {
        if (response != null) {
            secondsWithoutProgress = 0;
            response.accept(part);
            response.error().ifPresent(this::endWrong);
        }
    }

    @Override
    public void onEnd() {
        if (response == null) {
            onFailure("no response");
        } else {
            response.errorAtEnd().ifPresent(this::endWrong);
            end(TransferOutcome.COMPLETED, "", PacedConnection.Departure.CLOSE);
        }
    }

    private void endWrong(String error) {
        end(TransferOutcome.WRONG, request.target() + " " + error, PacedConnection.Departure.CLOSE);
    }

    @Override
    public void onFailure(String cause) {
        TransferOutcome outcome = isConnected ? TransferOutcome.ABORTED : TransferOutcome.UNCONNECTED;
        end(outcome, cause, PacedConnection.Departure.CLOSE);
    }

    private void end(TransferOutcome outcome, String cause, PacedConnection.Departure how) {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        if (response != null) {
            response.close();
            response = null;
        }
        connection.leave(how);
        onOutcome.accept(outcome, cause);
    }
}
