package io.headgate.proxy.io;

import io.netty.channel.epoll.Native;
import io.netty.channel.unix.FileDescriptor;
import java.io.IOException;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A pipe for zero-copy transfers between sockets with {@code splice(2)}. Confined to the event loop that has taken it
 * from the {@link Pool}.
 *
 * <p>Splicing pays off only with an enlarged pipe: at the default capacity of 64 KiB, the system calls cost as much as
 * copying.
 */
public final class SplicePipe {
    private static final int BYTES = 256 * 1024;

    private final Pool pool;
    private final FileDescriptor output;
    private final FileDescriptor input;
    private int held;

    private SplicePipe(Pool pool, FileDescriptor output, FileDescriptor input) {
        this.pool = pool;
        this.output = output;
        this.input = input;
    }

    /**
     * Splices a socket's input into the pipe. Returns the number of bytes, or 0 on EAGAIN or EOF.
     *
     * @throws IOException if the connection has failed, or the kernel cannot splice
     */
    public int fill(FileDescriptor from) throws IOException {
        int taken = Native.splice(from.intValue(), -1, input.intValue(), -1, BYTES - held);
        held += taken;
        return taken;
    }

    /**
     * Splices as much into a socket as it accepts without blocking.
     *
     * @throws IOException if the connection has failed
     */
    public void drain(FileDescriptor to) throws IOException {
        int taken;
        do {
            taken = Native.splice(output.intValue(), -1, to.intValue(), -1, held);
            held -= taken;
        } while (taken > 0 && held > 0);
    }

    public boolean isEmpty() {
        return held == 0;
    }

    /** Returns the pipe to its pool. Any data left in it is discarded. */
    public void release() {
        pool.release(this);
    }

    private void close() {
        for (FileDescriptor end : new FileDescriptor[] {output, input}) {
            try {
                end.close();
            } catch (IOException _) {
                // The descriptor is released even if close fails.
            }
        }
    }

    /** The pipes of all event loops. Thread-safe and lock-free. */
    public static final class Pool implements AutoCloseable {
        private final Deque<SplicePipe> idle = new ConcurrentLinkedDeque<>();
        private final int maxPipes;
        private final AtomicInteger open = new AtomicInteger();
        private volatile boolean isUsed;

        /**
         * @param maxPipes the limit on open pipes; each receiver that is slower than its sender holds one
         */
        public Pool(int maxPipes) {
            this.maxPipes = maxPipes;
        }

        /** Returns an empty pipe, or null if none is available and the caller must copy instead. */
        public @Nullable SplicePipe take() {
            if (!isUsed) {
                isUsed = true;
            }
            SplicePipe free = idle.poll();
            if (free != null || open.getAndUpdate(count -> Math.min(count + 1, maxPipes)) == maxPipes) {
                return free;
            }
            try {
                FileDescriptor[] ends = FileDescriptor.pipe();
                SplicePipe made = new SplicePipe(this, ends[0], ends[1]);
                if (TcpSyscalls.setPipeSize(ends[1].intValue(), BYTES)) {
                    return made;
                }
                // Linux limits the total pipe capacity per user.
                made.close();
            } catch (IOException _) {
                // The process is out of file descriptors.
            }
            open.decrementAndGet();
            return null;
        }

        private void release(SplicePipe pipe) {
            if (pipe.isEmpty()) {
                idle.push(pipe);
            } else {
                open.decrementAndGet();
                pipe.close();
            }
        }

        /** Closes the idle pipes if none has been taken since the last call. */
        public void trim() {
            if (!isUsed) {
                close();
            }
            isUsed = false;
        }

        /** Closes the idle pipes. */
        @Override
        public void close() {
            for (SplicePipe pipe = idle.poll(); pipe != null; pipe = idle.poll()) {
                open.decrementAndGet();
                pipe.close();
            }
        }
    }
}
