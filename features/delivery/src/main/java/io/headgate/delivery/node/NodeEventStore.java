package io.headgate.delivery.node;

import io.headgate.base.ErrorText;
import io.headgate.component.NodeContext;
import io.headgate.component.config.NodeFile;
import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStore;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.SubscriptionEntry;
import io.headgate.events.SubscriptionProgress;
import io.headgate.member.PrivateMember;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The event store of a node: its fleet's, or else a private one in its data directory. A rehearsal gets an empty
 * temporary one. While the store changes hands, requests wait for it. Thread-safe.
 */
public final class NodeEventStore implements EventStore, AutoCloseable {

    /** The longest wait for a store that is opening, or for a member that responds. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Executor AFTER_PAUSE = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

    private static final int PROGRESS_PAGE = 1_000;

    private final EventStoreLocation location;

    /** The reason why the store rejects every request of this node; null after one that succeeded. */
    private volatile @Nullable String rejection;

    private volatile boolean isClosed;

    /** Opens no store. In a handover of a member, it blocks to request the list of members. */
    public NodeEventStore(NodeContext context) {
        this(locate(context));
    }

    NodeEventStore(EventStoreLocation location) {
        this.location = location;
    }

    private static EventStoreLocation locate(NodeContext context) {
        if (context.isRehearsal()) {
            return new PrivateEventLocation(/* directory= */ null, /* isSuccessor= */ false, TIMEOUT);
        }
        NodeFile node = context.node();
        return node == null
                ? new PrivateEventLocation(
                        context.data().resolve(PrivateMember.DIRECTORY), context.isSuccessor(), TIMEOUT)
                : new FleetEventLocation(node, context.member(), TIMEOUT);
    }

    /**
     * Opens a private store, unless it is open. Blocks. A successor calls it after the old process has released the
     * store, and uses the store through that process until then.
     *
     * @throws IOException if the directory is unusable, or another process has it. It may be called again
     */
    public void open() throws IOException {
        location.open();
    }

    /** Closes a private store after its requests in flight. Later requests go to the process that opens it. Blocks. */
    public void release() {
        location.release();
    }

    /** Returns what an operator has to fix, or null. A fleet's members report their own problems. */
    public @Nullable String problem() {
        String problem = location.problem();
        return problem == null ? rejection : problem;
    }

    @Override
    public <R> CompletableFuture<R> submit(EventCommand<R> command) {
        CompletableFuture<R> result = send(store -> store.submit(command), /* isRepeatable= */ false, deadlineNanos());
        // Delivery works without these, so an older format is no problem of the store.
        return command instanceof EventCommand.SinceFormat3 ? result : observed(result);
    }

    @Override
    public <R> CompletableFuture<R> query(EventQuery<R> query) {
        return observed(send(store -> store.query(query), /* isRepeatable= */ true, deadlineNanos()));
    }

    private <R> CompletableFuture<R> observed(CompletableFuture<R> result) {
        return result.whenComplete((_, failure) -> observe(failure));
    }

    private static long deadlineNanos() {
        return System.nanoTime() + TIMEOUT.toNanos();
    }

    private <R> CompletableFuture<R> send(
            Function<EventStore, CompletableFuture<R>> request, boolean isRepeatable, long deadlineNanos) {
        if (isClosed) {
            return CompletableFuture.failedFuture(
                    Unavailable.answer(Unavailable.Reason.STOPPED, /* definite= */ true, "the node is stopping"));
        }
        return CompletableFuture.completedFuture(location)
                .thenCompose(its -> request.apply(its.current()))
                .exceptionallyCompose(failure -> cause(failure) instanceof Unavailable unavailable
                                && isChangingHands(unavailable.reason())
                                && (unavailable.definite() || isRepeatable)
                                && deadlineNanos - System.nanoTime() > 0
                        ? CompletableFuture.runAsync(() -> {}, AFTER_PAUSE)
                                .thenCompose(_ -> send(request, isRepeatable, deadlineNanos))
                        : CompletableFuture.failedFuture(failure));
    }

    /** A member that leads transfers its leadership before it stops. */
    private static boolean isChangingHands(Unavailable.Reason reason) {
        return reason == Unavailable.Reason.STOPPED || reason == Unavailable.Reason.LEADER_CHANGED;
    }

    private void observe(@Nullable Throwable failure) {
        if (failure == null) {
            rejection = null;
        } else if (cause(failure) instanceof EventStoreRejection rejected
                && (rejected.reason() == EventStoreRejection.Reason.UNSUPPORTED
                        || rejected.reason() == EventStoreRejection.Reason.PERMISSION_DENIED)) {
            rejection = rejected.getMessage();
        }
    }

    private static @Nullable Throwable cause(Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    /**
     * Returns a problem if the node's private store still has undelivered events or subscriptions of the API, and
     * otherwise null. For a node that does not use that store: it has joined a fleet, or delivery is no longer
     * configured. Blocks.
     */
    public static @Nullable String abandoned(NodeContext context) {
        return context.isRehearsal() ? null : abandoned(context.data().resolve(PrivateMember.DIRECTORY));
    }

    static @Nullable String abandoned(Path directory) {
        if (!Files.isDirectory(directory)) {
            return null;
        }
        long undelivered = 0;
        long subscriptions = 0;
        try (PrivateMember store = PrivateMember.open(directory)) {
            for (List<SubscriptionProgress> page = progress(store, 0);
                    !page.isEmpty();
                    page = progress(store, page.getLast().subscription().id() + 1)) {
                for (SubscriptionProgress progress : page) {
                    undelivered += progress.backlog() + progress.dead();
                    subscriptions += progress.subscription().origin() == SubscriptionEntry.Origin.API ? 1 : 0;
                }
            }
        } catch (IOException | CompletionException e) {
            return "this node does not use " + directory + ", which may hold undelivered events: "
                    + ErrorText.of(directory, e);
        }
        return undelivered + subscriptions == 0
                ? null
                : "this node does not use " + directory + ", which holds undelivered events (" + undelivered
                        + ") and subscriptions of the API (" + subscriptions + "). To deliver them, run a node from"
                        + " the earlier configuration file on that store. To discard them, remove the directory.";
    }

    private static List<SubscriptionProgress> progress(EventStore store, long first) {
        return store.query(new EventQuery.ListProgress(first, PROGRESS_PAGE)).join();
    }

    @Override
    public void close() {
        isClosed = true;
        location.close();
    }
}
