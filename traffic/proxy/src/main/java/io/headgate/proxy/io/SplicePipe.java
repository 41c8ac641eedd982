package io.headgate.proxy.io;

import io.netty.channel.epoll.Native;
import io.netty.channel.unix.FileDescriptor;
import java.io.IOException;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Moves bytes from socket to socket without copying them: the kernel passes its pages on through a pipe ({@code
 * splice(2)}). Confined to one event loop, which has a {@link Pool} of them.
 *
 * <p>Only a pipe that holds much is worth it: with the 64 KiB that pipes have by default, as much time goes into the
 * calls as copying takes.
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

    /** Takes from a socket what is there and has room. Gives how many bytes; 0 where reading says why. */
    public int fill(FileDescriptor from) {
        try {
            int taken = Native.splice(from.intValue(), -1, input.intValue(), -1, BYTES - held);
            held += taken;
            return taken;
        } catch (IOException _) {
            return 0;
        }
    }

    /**
     * Gives a socket as much as it takes now.
     *
     * @throws IOException if it takes nothing any more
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

    /** Gives it back. What it holds is lost. */
    public void release() {
        pool.release(this);
    }

    private void close() {
        for (FileDescriptor end : new FileDescriptor[] {output, input}) {
            try {
                end.close();
            } catch (IOException _) {
                // It is free in any case.
            }
        }
    }

    /** The pipes of one event loop. */
    public static final class Pool implements AutoCloseable {
        private final ArrayDeque<SplicePipe> idle = new ArrayDeque<>();
        private final int most;
        private int open;

        /** @param most how many there may be at once; a receiver that is slower than its sender keeps one */
        public Pool(int most) {
            this.most = most;
        }

        /** An empty pipe; null where there is none, and what it would move is to be copied. */
        public @Nullable SplicePipe take() {
            SplicePipe free = idle.poll();
            if (free != null || open == most) {
                return free;
            }
            try {
                FileDescriptor[] ends = FileDescriptor.pipe();
                SplicePipe made = new SplicePipe(this, ends[0], ends[1]);
                if (TcpSyscalls.setPipeSize(ends[1].intValue(), BYTES)) {
                    open++;
                    return made;
                }
                // Linux bounds what the pipes of one user hold.
                made.close();
            } catch (IOException _) {
                // The process may have no more descriptors now.
            }
            return null;
        }

        private void release(SplicePipe pipe) {
            if (pipe.isEmpty()) {
                idle.push(pipe);
            } else {
                open--;
                pipe.close();
            }
        }

        /** Closes the pipes that nobody has. */
        @Override
        public void close() {
            idle.forEach(SplicePipe::close);
            open -= idle.size();
            idle.clear();
        }
    }
}
