package io.headgate.proxy.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Opens files without a race between the check and the use. An {@code O_PATH} descriptor pins the target without
 * opening it, so a FIFO does not block and a device sees nothing. {@code /proc/self/fd} then reveals where the target
 * is, and opens the same inode whatever has happened to its path since.
 */
final class LinuxFileOpener implements FileOpener {
    private static final int EPERM = 1;
    private static final int ENOENT = 2;
    private static final int EACCES = 13;
    private static final int ENOTDIR = 20;
    private static final int ENAMETOOLONG = 36;
    private static final int ELOOP = 40;

    /** Returns whether this is Linux with {@code statx} and a mounted {@code /proc}. */
    static boolean isSupported() {
        if (!"Linux".equals(System.getProperty("os.name"))) {
            return false;
        }
        try (Target root = new LinuxFileOpener().find("/")) {
            return root != null && root.realPath().equals("/") && root.kind() == Kind.DIRECTORY;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public @Nullable Target find(String path) throws IOException {
        int fd = FileSyscalls.open(path, FileSyscalls.O_PATH);
        return switch (-fd) {
            case ENOENT, ENOTDIR, ENAMETOOLONG, ELOOP -> null;
            default -> new PinnedTarget(checked(fd));
        };
    }

    @Override
    public boolean isKnownToBeMissing(String path) {
        int fd = FileSyscalls.findCached(path);
        if (fd >= 0) {
            FileSyscalls.close(fd);
        }
        return fd == -ENOENT;
    }

    private static int checked(int fd) throws IOException {
        if (fd >= 0) {
            return fd;
        }
        throw fd == -EACCES || fd == -EPERM ? new AccessDeniedException(null) : FileSyscalls.failure("open", -fd);
    }

    private static String procPath(int fd) {
        return "/proc/self/fd/" + fd;
    }

    private static FileSyscalls.Attributes attributes(int fd) throws IOException {
        FileSyscalls.Attributes attributes = FileSyscalls.stat(fd, FileSyscalls.AT_STATX_SYNC_AS_STAT);
        if (attributes == null) {
            throw new IOException("cannot read the file's attributes");
        }
        return attributes;
    }

    private record PinnedTarget(int fd) implements Target {
        @Override
        public String realPath() throws IOException {
            String path = FileSyscalls.readLink(procPath(fd));
            if (path == null) {
                throw new IOException("cannot read " + procPath(fd));
            }
            return path;
        }

        @Override
        public Kind kind() throws IOException {
            return attributes(fd).kind();
        }

        @Override
        public FileVersion version() throws IOException {
            return attributes(fd).version();
        }

        @Override
        @SuppressWarnings("StreamResourceLeak") // the caller closes it
        public DirectoryStream<Path> entries() throws IOException {
            return Files.newDirectoryStream(Path.of(procPath(fd)));
        }

        @Override
        public OpenFile open() throws IOException {
            int readable = checked(FileSyscalls.open(procPath(fd), FileSyscalls.O_RDONLY));
            try {
                // After the open, which makes NFS refresh the attributes.
                return new DescriptorFile(readable, attributes(readable).version());
            } catch (IOException e) {
                FileSyscalls.close(readable);
                throw e;
            }
        }

        @Override
        public void close() {
            FileSyscalls.close(fd);
        }
    }

    private static final class DescriptorFile implements OpenFile, OpenFile.PageCache {
        private static final Path DEV_NULL = Path.of("/dev/null");

        private final int fd;
        private final FileVersion version;
        private final RewriteDetector rewrites;
        /** Opened at the first read-ahead: Netty's sendfile needs a channel, and the JDK wraps no descriptor in one. */
        private final AtomicReference<@Nullable FileChannel> channel = new AtomicReference<>();

        DescriptorFile(int fd, FileVersion version) throws IOException {
            this.fd = fd;
            this.version = version;
            rewrites = new RewriteDetector(version, this::read);
        }

        @Override
        public FileVersion version() {
            return version;
        }

        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            int count = FileSyscalls.read(fd, into, position, /* flags= */ 0);
            if (count < 0) {
                throw FileSyscalls.failure("read", -count);
            }
            return count;
        }

        @Override
        public int readCached(ByteBuffer into, long position) {
            return Math.max(0, FileSyscalls.read(fd, into, position, FileSyscalls.RWF_NOWAIT));
        }

        @Override
        public boolean isRewritten() {
            FileSyscalls.Attributes now = FileSyscalls.stat(fd, FileSyscalls.AT_STATX_SYNC_AS_STAT);
            return now == null || rewrites.isRewritten(now.version());
        }

        @Override
        public boolean isKnownToHaveChanged() {
            FileSyscalls.Attributes now = FileSyscalls.stat(fd, FileSyscalls.AT_STATX_DONT_SYNC);
            return now == null || !now.version().equals(version);
        }

        @Override
        public boolean isKnownToBeRewritten(boolean ifUndecided) {
            FileSyscalls.Attributes now = FileSyscalls.stat(fd, FileSyscalls.AT_STATX_DONT_SYNC);
            return now == null || rewrites.isRewritten(now.version(), ifUndecided);
        }

        @Override
        public PageCache pageCache() {
            return this;
        }

        /** A transfer to /dev/null waits for every page and copies none; {@code readahead(2)} does not wait. */
        @Override
        public FileChannel readAhead(long position, long count) throws IOException {
            FileChannel file = channel();
            try (FileChannel discard = FileChannel.open(DEV_NULL, StandardOpenOption.WRITE)) {
                long done = 0;
                long step;
                do {
                    step = file.transferTo(position + done, count - done, discard);
                    done += step;
                } while (step > 0 && done < count);
            }
            if (!rewrites.hasSameEnds() || (isKnownToHaveChanged() && isRewritten())) {
                throw new FileChangedException();
            }
            return file;
        }

        private FileChannel channel() throws IOException {
            FileChannel existing = channel.get();
            if (existing != null) {
                return existing;
            }
            FileChannel opened = FileChannel.open(Path.of(procPath(fd)));
            FileChannel winner = channel.compareAndExchange(null, opened);
            if (winner == null) {
                return opened;
            }
            opened.close();
            return winner;
        }

        @Override
        public void close() {
            FileSyscalls.close(fd);
            FileChannel opened = channel.get();
            if (opened != null) {
                try {
                    opened.close();
                } catch (IOException _) {
                    // Nothing was written, and the descriptor is free in any case.
                }
            }
        }
    }
}
