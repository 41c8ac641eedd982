package io.headgate.base;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The result of processing external input, such as a file, a certificate, a database or a response from the store: a
 * value, or the reason it was rejected. Whatever is wrong with the input, a serving process can report the reason and
 * continue.
 *
 * <p>Libraries reject input with many kinds of exception, including some that normally indicate a bug. Oversized input
 * causes an {@link OutOfMemoryError}, and deeply nested input a {@link StackOverflowError}; the JVM recovers from both
 * once the work is abandoned. An attempt therefore turns every throwable into a result. Code that processes external
 * input uses it instead of catching {@link Throwable} itself.
 *
 * @param <T> the type of the value
 */
public sealed interface Attempt<T extends @Nullable Object> {
    /** A successful result. */
    record Made<T extends @Nullable Object>(T result) implements Attempt<T> {}

    /**
     * A failure, without any partial result.
     *
     * @param why a one-line reason for operators
     */
    record Failed<T extends @Nullable Object>(String why) implements Attempt<T> {}

    /** Runs {@code work}, and never throws. An interrupt becomes a failure, and the interrupt flag is restored. */
    static <T extends @Nullable Object> Attempt<T> at(Callable<T> work) {
        try {
            return new Made<>(work.call());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return new Failed<>("interrupted");
        } catch (OutOfMemoryError e) {
            return new Failed<>(ErrorText.of(e) + " (the heap of "
                    + (Runtime.getRuntime().maxMemory() >> 20) + " MiB also holds the active configuration)");
        } catch (StackOverflowError _) {
            return new Failed<>("the input is nested too deeply");
        } catch (Throwable thrown) {
            return new Failed<>(ErrorText.oneLine(ErrorText.of(thrown)));
        }
    }
}
