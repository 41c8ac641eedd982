package io.headgate.certificates.order;

import static java.util.Objects.requireNonNull;

import io.headgate.base.ErrorText;
import io.headgate.certificates.ca.CaException;
import io.headgate.certificates.ca.CaProblem;
import io.headgate.fleet.sealed.EntryStorage.Entry;
import io.headgate.fleet.secrets.Secret;
import io.headgate.telemetry.EventLog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leader's work in progress on one subject, as a chain of steps. A step records effects, and ends with {@link
 * #call} or {@link #sleep} to name the next step; with neither, the task is finished. A step does not see its own
 * writes in the {@link Inventory}, but the next one does.
 *
 * <p>Confined to its {@link OrderMachine}. A task holds nothing that must survive: it is dropped with the lead.
 */
final class NameTask {
    /** A blocking request. It runs on another thread, and must not touch the machine's state. */
    interface Request<T> {
        /** Returns the result, or throws an {@link IOException} if the right to write is lost. */
        T run(OrderEffect.Fence fence) throws CaException, IOException;
    }

    /** A blocking request without a result. */
    interface Action {
        void run() throws CaException;
    }

    private final String subject;
    private final List<OrderEffect> effects = new ArrayList<>();
    private Instant now = Times.AT_ONCE;
    private boolean isCalling;
    private @Nullable Runnable afterSleep;
    private Instant wakeAt = Times.NEVER;
    private boolean isPolling;

    NameTask(String subject) {
        this.subject = subject;
    }

    String subject() {
        return subject;
    }

    /** Returns the time of the current step. */
    Instant now() {
        return now;
    }

    /** Runs one step, and returns its effects. */
    List<OrderEffect> run(Runnable step, Instant time) {
        now = time;
        isCalling = false;
        isPolling = false;
        afterSleep = null;
        wakeAt = Times.NEVER;
        effects.clear();
        step.run();
        return List.copyOf(effects);
    }

    boolean isFinished() {
        return !isCalling && afterSleep == null;
    }

    Instant wakeAt() {
        return wakeAt;
    }

    Runnable afterSleep() {
        return requireNonNull(afterSleep);
    }

    void sleep(Duration duration, Runnable next) {
        afterSleep = next;
        wakeAt = now.plus(duration);
    }

    /** Sleeps until the next poll, which an operator's request may advance. */
    void poll(Duration interval, Runnable next) {
        sleep(interval, next);
        isPolling = true;
    }

    boolean isPolling() {
        return isPolling;
    }

    /** Continues once the writes of this step are durable. */
    void then(Runnable next) {
        sleep(Duration.ZERO, next);
    }

    <T> void call(Request<T> request, Consumer<T> onResult, Consumer<CaProblem> onProblem) {
        isCalling = true;
        effects.add(new OrderEffect.Call(fence -> {
            try {
                T result = request.run(fence);
                return new OrderEffect.Completion.Returned(this, () -> onResult.accept(result));
            } catch (CaException e) {
                return new OrderEffect.Completion.Returned(this, () -> onProblem.accept(e.problem()));
            } catch (IOException e) {
                return new OrderEffect.Completion.Fenced(this, e);
            } catch (RuntimeException e) {
                CaProblem problem = new CaProblem(
                        CaProblem.Kind.UNAVAILABLE,
                        "a request failed unexpectedly: " + ErrorText.of(e),
                        "The request is retried. If it keeps failing, report a bug.",
                        /* retryAfter= */ null);
                return new OrderEffect.Completion.Returned(this, () -> onProblem.accept(problem));
            }
        }));
    }

    /** Calls something that has an effect outside, if this node is still the writer. */
    void act(Action action, Runnable onSuccess, Consumer<CaProblem> onProblem) {
        call(
                fence -> {
                    fence.writer().check();
                    action.run();
                    return true;
                },
                _ -> onSuccess.run(),
                onProblem);
    }

    /** Writes an entry. Each write is durable before the next effect starts. */
    <T> void write(EntryType<T> type, String entrySubject, T value, @Nullable Secret secret) {
        Entry entry = new Entry(EntryCodec.encode(value), secret);
        effects.add(new OrderEffect.Write(Map.of(type.key(entrySubject), entry), Set.of()));
    }

    <T> void write(EntryType<T> type, String entrySubject, T value) {
        write(type, entrySubject, value, /* secret= */ null);
    }

    void delete(EntryType<?> type, String entrySubject) {
        effects.add(new OrderEffect.Write(Map.of(), Set.of(type.key(entrySubject))));
    }

    /** Publishes an event, with a word for programs in the field {@code outcome}. */
    void report(ManagedName managed, String outcome, String message) {
        effects.add(new OrderEffect.Report(
                message,
                EventLog.fields(
                        Map.entry("name", managed.name()),
                        Map.entry("issuer", managed.issuer().name()),
                        Map.entry("outcome", outcome))));
    }
}
