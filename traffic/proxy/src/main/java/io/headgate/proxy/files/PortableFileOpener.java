package io.headgate.proxy.files;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Opens files with the JDK alone, for systems other than Linux. It resolves a path before and after opening it. That
 * catches a directory that was replaced by a link in between, unless the replacement was also undone in time.
 */
final class PortableFileOpener implements FileOpener {
    @Override
    public @Nullable Target find(String path) throws IOException {
        try {
            Path real = FilePaths.toPath(path).toRealPath();
            return new ResolvedTarget(real, attributes(real));
        } catch (AccessDeniedException e) {
            throw e;
        } catch (FileSystemException _) {
            return null; // The JDK has no types for "not a directory", "name too long" and a loop of links.
        }
    }

    private static BasicFileAttributes attributes(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS);
    }

    private static FileVersion versionOf(BasicFileAttributes attributes) {
        Instant modified = attributes.lastModifiedTime().toInstant();
        return new FileVersion(attributes.size(), modified.getEpochSecond(), modified.getNano());
    }

    private record ResolvedTarget(Path path, BasicFileAttributes found) implements Target {
        @Override
        public String realPath() {
            return FilePaths.ofPath(path);
        }

        @Override
        public Kind kind() {
            if (found.isRegularFile()) {
                return Kind.REGULAR_FILE;
            }
            return found.isDirectory() ? Kind.DIRECTORY : Kind.SPECIAL;
        }

        @Override
        public FileVersion version() {
            return versionOf(found);
        }

        @Override
        @SuppressWarnings("StreamResourceLeak") // the caller closes it
        public DirectoryStream<Path> entries() throws IOException {
            return Files.newDirectoryStream(path);
        }

        @Override
        public OpenFile open() throws IOException {
            FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, NOFOLLOW_LINKS);
            try {
                if (!path.toRealPath().equals(path) || !isSameFile(attributes(path))) {
                    throw new FileChangedException();
                }
                return new ChannelFile(this, channel, version(), new RewriteDetector(version(), channel::read));
            } catch (IOException e) {
                channel.close();
                throw e;
            }
        }

        boolean isSameFile(BasicFileAttributes now) {
            return Objects.equals(now.fileKey(), found.fileKey());
        }

        @Override
        public void close() {}
    }

    private record ChannelFile(
            ResolvedTarget target, FileChannel channel, FileVersion version, RewriteDetector rewrites)
            implements OpenFile {
        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            return Math.max(0, channel.read(into, position));
        }

        /** A channel reveals only its size, so the time comes from the path for as long as that leads to this file. */
        @Override
        public boolean isRewritten() {
            try {
                if (channel.size() != version.size()) {
                    return !rewrites.hasSameEnds();
                }
                BasicFileAttributes now = attributes(target.path());
                return target.isSameFile(now) && rewrites.isRewritten(versionOf(now));
            } catch (NoSuchFileException _) {
                return false;
            } catch (IOException _) {
                return true;
            }
        }

        @Override
        public @Nullable PageCache pageCache() {
            return null;
        }

        @Override
        public void close() {
            try {
                channel.close();
            } catch (IOException _) {
                // Nothing was written, and the descriptor is free in any case.
            }
        }
    }
}
