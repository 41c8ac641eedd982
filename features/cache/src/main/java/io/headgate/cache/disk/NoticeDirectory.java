package io.headgate.cache.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The files with {@link RemovalNotice}s. Every process may add one and reads all; the owner of the tier deletes them
 * when it has applied them. Confined to the writer.
 */
final class NoticeDirectory {
    private static final Pattern NAME = Pattern.compile("[0-9a-f-]{36}(\\.tmp)?");

    /** More than any notice that a process writes. */
    private static final int MAX_FILE_BYTES = 4 * DiskLimits.NOTICE_BYTES;

    /** The age at which a temporary file is no longer being written. */
    private static final long ABANDONED_MILLIS = 60_000;

    private final Path directory;

    /** The files that this process has written or read. */
    private final Set<String> known = new HashSet<>();

    NoticeDirectory(Path directory) {
        this.directory = directory;
    }

    void post(RemovalNotice notice) throws IOException {
        String name = UUID.randomUUID().toString();
        ByteBuffer bytes = ByteBuffer.wrap(notice.encode());
        TierDirectory.create(directory, name, file -> {
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        });
        known.add(name);
    }

    /** Posts an empty file, which needs no space and counts as {@link RemovalNotice#ALL}. */
    void postAll() throws IOException {
        TierDirectory.create(directory, UUID.randomUUID().toString(), _ -> {});
    }

    /** Passes on the notices that are new to this process. */
    void read(long nowMillis, Consumer<RemovalNotice> receiver) throws IOException {
        List<String> names = TierDirectory.list(directory);
        known.retainAll(new HashSet<>(names));
        for (String name : names) {
            if (known.contains(name) || !NAME.matcher(name).matches()) {
                continue;
            }
            Path file = directory.resolve(name);
            try {
                if (name.endsWith(TierDirectory.TEMPORARY_SUFFIX)) {
                    if (Files.getLastModifiedTime(file).toMillis() > nowMillis - ABANDONED_MILLIS) {
                        continue;
                    }
                } else {
                    receiver.accept(
                            Files.size(file) > MAX_FILE_BYTES
                                    ? RemovalNotice.ALL
                                    : RemovalNotice.decode(Files.readAllBytes(file)));
                }
                known.add(name);
            } catch (NoSuchFileException _) {
                // The owner has applied it.
            }
        }
    }

    /** Deletes the notices that have been read or posted, and abandoned temporary files. */
    void deleteKnown() throws IOException {
        for (String name : known) {
            Files.deleteIfExists(directory.resolve(name));
        }
        known.clear();
    }
}
