package io.headgate.etcd;

import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import org.jspecify.annotations.Nullable;

/**
 * Cancels blocking gRPC calls without leaking direct memory. A {@link BlockingClientCall} releases the buffer of a
 * received message only while a thread reads the call, even after its cancellation (grpc-java issue 12355).
 */
final class BlockingCalls {
    private BlockingCalls() {}

    /** Does not wait. A thread that may still be reading must hold the call's monitor, or it could miss a message. */
    static void cancel(BlockingClientCall<?, ?> call, String message, @Nullable Throwable cause) {
        call.cancel(message, cause);
        Thread.ofVirtual().name("store-call-cancellation").start(() -> readToEnd(call));
    }

    private static void readToEnd(BlockingClientCall<?, ?> call) {
        try {
            synchronized (call) {
                while (call.hasNext()) {
                    var _ = call.read();
                }
            }
        } catch (StatusException _) {
            // This is how a cancelled call ends.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
