package io.headgate.testkit;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Deflater;

/**
 * This JVM's class path with its directories packed into jars, as in an installed program. A jar is open from the
 * start, while a directory needs a file descriptor for each class that is loaded, even when none is left.
 */
public final class PackedClassPath {
    private static final List<Path> ENTRIES = Pattern.compile(File.pathSeparator, Pattern.LITERAL)
            .splitAsStream(System.getProperty("java.class.path"))
            .map(Path::of)
            .toList();

    /** The packed directories have another name in each JVM. At the end, they do not invalidate an AOT cache. */
    private static final String PACKED = Stream.concat(
                    jars().stream().map(Path::toString),
                    ENTRIES.stream().filter(Files::isDirectory).map(PackedClassPath::jar))
            .collect(Collectors.joining(File.pathSeparator));

    private PackedClassPath() {}

    public static String get() {
        return PACKED;
    }

    /** Returns the entries that needed no packing, with which {@link #get} starts. */
    public static List<Path> jars() {
        return ENTRIES.stream().filter(Files::isRegularFile).toList();
    }

    private static String jar(Path folder) {
        try {
            Path jar = Files.createTempFile("classes", ".jar");
            jar.toFile().deleteOnExit();
            try (OutputStream file = new BufferedOutputStream(Files.newOutputStream(jar));
                    var out = new JarOutputStream(file);
                    Stream<Path> content = Files.walk(folder)) {
                out.setLevel(Deflater.NO_COMPRESSION);
                for (Path path : content.filter(Files::isRegularFile).toList()) {
                    out.putNextEntry(new JarEntry(folder.relativize(path).toString()));
                    Files.copy(path, out);
                }
            }
            return jar.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
