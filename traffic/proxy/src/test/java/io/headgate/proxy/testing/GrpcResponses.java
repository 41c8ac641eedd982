package io.headgate.proxy.testing;

import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The responses to one call. Written by gRPC's threads and read by the test's thread. */
public final class GrpcResponses implements ClientResponseObserver<String, String> {
    private static final int PATIENCE_SECONDS = 20;

    private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
    private final CompletableFuture<Status> status = new CompletableFuture<>();
    private final CompletableFuture<ClientCallStreamObserver<String>> call = new CompletableFuture<>();

    @Override
    public void beforeStart(ClientCallStreamObserver<String> requests) {
        call.complete(requests);
    }

    @Override
    public void onNext(String message) {
        messages.add(message);
    }

    @Override
    public void onError(Throwable cause) {
        status.complete(Status.fromThrowable(cause));
    }

    @Override
    public void onCompleted() {
        status.complete(Status.OK);
    }

    public String next() throws InterruptedException {
        String message = messages.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        if (message == null) {
            throw new AssertionError("no message; the call's status: " + status);
        }
        return message;
    }

    public Status status() throws Exception {
        return status.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    /** Waits until either call has ended. */
    public boolean failsBefore(GrpcResponses other) throws Exception {
        CompletableFuture.anyOf(status, other.status).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        return status.isDone();
    }

    public ClientCallStreamObserver<String> call() throws Exception {
        return call.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
}
