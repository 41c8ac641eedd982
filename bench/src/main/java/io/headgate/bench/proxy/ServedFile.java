package io.headgate.bench.proxy;

import io.headgate.bench.load.GeneratedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A static file that the subject serves itself. */
enum ServedFile implements RequestedBody {
    KIBIBYTE("/files/1k.txt", 1 << 10),
    MEBIBYTE("/files/1m.txt", 1 << 20),
    /** Compressed for every request, at {@link #GZIP_LEVEL}. */
    GZIPPED("/gzip/64k.txt", 64 << 10);

    static final int GZIP_LEVEL = 5;

    private final String path;
    private final int length;

    ServedFile(String path, int length) {
        this.path = path;
        this.length = length;
    }

    /** Writes all files below a subject's directory, and returns their root. */
    static Path writeAll(Path directory) throws IOException {
        Path root = directory.resolve("www");
        for (ServedFile file : values()) {
            Path target = root.resolve(file.path.substring(1));
            Files.createDirectories(target.getParent());
            Files.writeString(target, file.content());
        }
        return root;
    }

    @Override
    public String path() {
        return path;
    }

    String content() {
        return GeneratedText.of(length);
    }
}
