package io.headgate.cache.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.headgate.cache.memory.BodyMemory;
import io.headgate.cache.memory.CacheKey;
import io.headgate.cache.memory.CachedBody;
import io.headgate.cache.policy.Freshness;
import io.headgate.cache.policy.StoredHead;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Entries for tests. The keys {@code a}, {@code a#1} and {@code a#2} are variants of one URL. */
final class TestEntries {
    static final Freshness FOR_A_DAY = new Freshness(0, 86_400_000, 0, 0);

    private TestEntries() {}

    static CacheKey key(String name) {
        return new CacheKey(name.getBytes(ISO_8859_1), name.length());
    }

    static String url(String key) {
        return "example.com/" + key.replaceFirst("#.*", "");
    }

    static StoredHead head(Freshness freshness, @Nullable String etag) {
        byte[] lines = "HTTP/1.1 200 OK\r\ncontent-type: text/plain\r\n".getBytes(ISO_8859_1);
        return new StoredHead(200, lines, freshness, List.of(), List.of("tag"), etag, null);
    }

    static DiskEntry entry(BodyMemory memory, String key, String text, long purgeSequence) {
        return entry(memory, key, text, purgeSequence, head(FOR_A_DAY, null));
    }

    static DiskEntry entry(BodyMemory memory, String key, String text, long purgeSequence, StoredHead head) {
        CachedBody body = requireNonNull(memory.allocate(text.length()));
        try {
            body.append(ByteBuffer.wrap(text.getBytes(ISO_8859_1)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new DiskEntry(key(key), url(key), purgeSequence, head.vary(), head, body);
    }

    /** Returns the text of an entry's body, and releases it. */
    static @Nullable String consume(@Nullable DiskEntry entry) {
        if (entry == null) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.allocate((int) entry.bodyBytes());
        try {
            requireNonNull(entry.body()).read(0, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            entry.releaseBody();
        }
        return new String(bytes.array(), ISO_8859_1);
    }

    static Path file(Path directory, String key) {
        return new TierDirectory(directory).file(EntryName.of(key(key), url(key)));
    }

    /** Returns all files except the lock. */
    static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.filter(path -> Files.isRegularFile(path) && !path.endsWith("lock"))
                    .toList();
        }
    }
}
