package io.headgate.release;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Recognises the native libraries of Brotli, zstd, LZ4 and Snappy by their paths in a jar. The jar of zstd-jni has them
 * for 17 systems, so packages select files instead of whole jars. All loaders but Snappy's try {@code
 * java.library.path} first, so only Snappy has to stay in the jar.
 */
final class CompressionLibraries {
    private static final Pattern LIBRARY =
            Pattern.compile(".+/(lib)?(brotli|lz4-java|zstd-jni-[^/]+)\\.(so|dylib|dll)");

    private static final Pattern UNSUPPORTED_SNAPPY =
            Pattern.compile("org/xerial/snappy/native/(?!(Linux|Mac)/(x86_64|aarch64)/).+");

    /** The directories of brotli4j, zstd-jni and lz4-java for each supported system, by Netty's name for it. */
    private static final Map<String, List<String>> DIRECTORIES = Map.of(
            "linux-x86_64", List.of("lib/linux-x86_64/", "linux/amd64/", "net/jpountz/util/linux/amd64/"),
            "linux-aarch_64", List.of("lib/linux-aarch64/", "linux/aarch64/", "net/jpountz/util/linux/aarch64/"),
            "osx-x86_64", List.of("lib/osx-x86_64/", "darwin/x86_64/", "net/jpountz/util/darwin/x86_64/"),
            "osx-aarch_64", List.of("lib/osx-aarch64/", "darwin/aarch64/", "net/jpountz/util/darwin/aarch64/"));

    private CompressionLibraries() {}

    private static boolean isLibrary(String path) {
        return LIBRARY.matcher(path).matches();
    }

    static boolean isLibraryFor(String system, String path) {
        return isLibrary(path)
                && DIRECTORIES.getOrDefault(system, List.of()).stream().anyMatch(path::startsWith);
    }

    /** Returns false only for the library of an unsupported system. */
    static boolean belongsInPortableJar(String path) {
        return belongsInCompleteJar(path)
                || DIRECTORIES.keySet().stream().anyMatch(system -> isLibraryFor(system, path));
    }

    /** Returns false also for the libraries that a package for one system has as files. */
    static boolean belongsInCompleteJar(String path) {
        return !isLibrary(path) && !UNSUPPORTED_SNAPPY.matcher(path).matches();
    }
}
