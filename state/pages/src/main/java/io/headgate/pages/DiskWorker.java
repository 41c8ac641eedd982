package io.headgate.pages;

import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs work that may block on the disk outside the thread that owns the disk. */
public interface DiskWorker {
    /** Runs each task at once, for tools whose thread may block. */
    DiskWorker INLINE = new DiskWorker() {
        @Override
        public <T> void offload(Supplier<T> task, Consumer<T> completion) {
            completion.accept(task.get());
        }
    };

    /** Runs a task, and then passes its result to {@code completion} on the owner's thread. */
    <T> void offload(Supplier<T> task, Consumer<T> completion);
}
