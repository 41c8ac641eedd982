package io.headgate.bench.cache;

import io.headgate.bench.load.GeneratedText;

/** A body that the origin returns for every path below its directory. */
enum OriginBody {
    KIB_1("1k", 1 << 10),
    KIB_4("4k", 4 << 10),
    KIB_16("16k", 16 << 10),
    KIB_64("64k", 64 << 10),
    MIB_1("1m", 1 << 20),
    /** The subjects compress this one. */
    TEXT("text", 100 << 10),
    /** The origin waits for a second before it responds. */
    DELAYED("delayed", 1 << 10);

    private final String directory;
    private final int length;

    OriginBody(String directory, int length) {
        this.directory = directory;
        this.length = length;
    }

    String directory() {
        return directory;
    }

    int length() {
        return length;
    }

    String path(long number) {
        return "/" + directory + "/" + number;
    }

    String content() {
        return GeneratedText.of(length);
    }
}
