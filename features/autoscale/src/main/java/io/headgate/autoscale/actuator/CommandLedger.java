package io.headgate.autoscale.actuator;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the latest scaling command of each target across the processes of a node, so that a handover does not repeat
 * it. Guarded by this object's lock.
 */
public final class CommandLedger {
    private final Map<String, OwnRun> own = new HashMap<>();
    private final Map<String, Entry> inherited = new HashMap<>();
    private boolean isSuspended;

    /**
     * The state of a command.
     *
     * @param decision the number of the decision that it applies
     * @param problem why it has failed; null if it has succeeded or still runs
     */
    public record Entry(
            long decision, boolean hasEnded, @Nullable String problem) {}

    private record OwnRun(long decision, ScalingCommandRun run) {
        Entry entry() {
            ScalingCommandRun.Result result = run.result();
            return new Entry(decision, result != null, result == null ? null : result.problem());
        }
    }

    /**
     * Returns the state of a decision's command, and starts it unless a process of the node has done so. It is not
     * started during a handover, or while an earlier process runs one for the target.
     */
    synchronized Entry run(String target, long decision, Supplier<ScalingCommandRun> command) {
        OwnRun current = own.get(target);
        if (current != null && decision <= current.decision()) {
            return current.entry();
        }
        Entry earlier = inherited.get(target);
        if (earlier != null && (earlier.decision() == decision || !earlier.hasEnded())) {
            return earlier;
        }
        if (isSuspended) {
            return new Entry(decision, /* hasEnded= */ false, /* problem= */ null);
        }
        forget(target);
        var next = new OwnRun(decision, command.get());
        own.put(target, next);
        return next.entry();
    }

    /** Kills a target's command if it still runs in this process. */
    synchronized void forget(String target) {
        inherited.remove(target);
        OwnRun last = own.remove(target);
        if (last != null) {
            last.run().close();
        }
    }

    /** Sets whether commands are left to the next process. Those that have started continue. */
    public synchronized void suspend(boolean isFromNowOn) {
        isSuspended = isFromNowOn;
    }

    /** Returns the commands that the next process must know, by target. A running one is reported by its process. */
    public synchronized Map<String, Entry> entries() {
        Map<String, Entry> entries = new HashMap<>(inherited);
        entries.values().removeIf(entry -> !entry.hasEnded());
        own.forEach((target, run) -> entries.put(target, run.entry()));
        return entries;
    }

    /** Records the commands of an earlier process. Those that had not ended when it exited are run again. */
    public synchronized void inherit(Map<String, Entry> entries, boolean hasExited) {
        entries.forEach((target, entry) -> {
            Entry known = inherited.get(target);
            if (known != null && known.decision() > entry.decision()) {
                return;
            }
            if (hasExited && !entry.hasEnded()) {
                inherited.remove(target);
            } else {
                inherited.put(target, entry);
            }
        });
    }

    /** Returns whether a command of this process still runs. */
    public synchronized boolean isRunning() {
        return own.values().stream().anyMatch(run -> !run.entry().hasEnded());
    }

    /** Kills the commands of this process that still run, so that none runs beside its repetition. */
    public synchronized void killRunning() {
        own.values().forEach(run -> run.run().close());
    }
}
