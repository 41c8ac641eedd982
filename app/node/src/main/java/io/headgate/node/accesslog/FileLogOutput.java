package io.headgate.node.accesslog;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.headgate.base.ErrorText;
import io.headgate.configuration.model.AccessLogConfig.Destination;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Appends to a file or to standard output. Each write has whole lines, so that processes can share the file. */
final class FileLogOutput implements LogOutput {
    /** Null for standard output, which is never closed. */
    private final Destination.@Nullable File file;

    private @Nullable OutputStream out;

    FileLogOutput(Destination.@Nullable File file) {
        this.file = file;
    }

    /** A failure to create a log's directory. It rejects no configuration: the directory may be mounted later. */
    static final class NoDirectoryException extends IOException {
        NoDirectoryException(String message, IOException cause) {
            super(message, cause);
        }
    }

    @Override
    public void open() throws IOException {
        OutputStream opened = opened();
        try {
            close();
        } finally {
            out = opened;
        }
    }

    private OutputStream opened() throws IOException {
        if (file == null) {
            return out == null ? new FileOutputStream(FileDescriptor.out) : out;
        }
        Path path = file.path();
        Path directory = Objects.requireNonNullElse(path.getParent(), path);
        if (file.isConfined()) {
            requireNoLinks(directory);
        }
        try {
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(directory);
            }
        } catch (IOException e) {
            throw new NoDirectoryException(
                    "cannot create the directory " + directory + ": " + ErrorText.of(directory, e), e);
        }
        try {
            return file.isConfined()
                    ? Files.newOutputStream(path, CREATE, APPEND, WRITE, LinkOption.NOFOLLOW_LINKS)
                    : Files.newOutputStream(path, CREATE, APPEND, WRITE);
        } catch (IOException e) {
            throw new IOException("cannot open " + path + " for appending: " + ErrorText.of(path, e), e);
        }
    }

    /** The path had no links when it was checked against {@code node.files}, which may have been long ago. */
    private static void requireNoLinks(Path directory) throws IOException {
        for (Path part = directory; part != null; part = part.getParent()) {
            if (Files.isSymbolicLink(part)) {
                throw new IOException(part + " has become a symbolic link. Reload to check it against node.files.");
            }
        }
    }

    @Override
    public int write(byte[] lines, int from, int to) throws IOException {
        if (out == null) {
            out = opened();
        }
        out.write(lines, from, to - from);
        return to;
    }

    @Override
    public void close() throws IOException {
        OutputStream open = out;
        if (open != null && file != null) {
            out = null;
            open.close();
        }
    }
}
