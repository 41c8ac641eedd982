package io.headgate.configuration.error;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;

/**
 * Steps of threads that nobody waits for, such as whoever looks for edited files or writes what is logged. Whatever is
 * thrown there is counted, told once, and the thread goes on with its next step. Any thread.
 */
public final class BackgroundSteps {
    /** What is told for itself; reasons can be different each time, and must not fill the memory. */
    private static final int MOST_REASONS = 100;

    private static final Map<String, Long> TIMES = new ConcurrentHashMap<>();

    private BackgroundSteps() {}

    /** A part of a thread's work that may fail, and leaves things as they are then. */
    @FunctionalInterface
    public interface Step {
        void run() throws Exception;
    }

    /**
     * Runs a step.
     *
     * @param what the thread is for, for people
     * @return whether it went well
     */
    public static boolean run(String what, Step step) {
        Attempt<Boolean> done = Attempt.at(() -> {
            step.run();
            return true;
        });
        if (done instanceof Attempt.Failed<Boolean>(var why)) {
            String reason = what + ": " + why;
            if (TIMES.size() < MOST_REASONS && TIMES.merge(reason, 1L, Long::sum) == 1) {
                // Looked for only here: a thread that writes the first events of a start must not wait for that.
                LoggerFactory.getLogger(BackgroundSteps.class).error("{}; it goes on, and this is told once", reason);
            }
            return false;
        }
        return true;
    }
}
