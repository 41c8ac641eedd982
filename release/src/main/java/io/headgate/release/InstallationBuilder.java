package io.headgate.release;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.jar.JarFile;
import java.util.regex.Pattern;

/**
 * Assembles the file tree of a release package: {@code bin/headgate}, {@code lib} with its class path, and {@code
 * runtime} if it bundles Java. {@code release/launcher} starts it.
 */
final class InstallationBuilder {
    /** Jars with nothing but one system's native libraries. */
    private static final Pattern NATIVE = Pattern.compile(".*-(?<system>(linux|osx|windows)-(x86_64|aarch_64))\\.jar");

    private final ReleaseInputs release;
    private final SortedMap<String, Path> jars = new TreeMap<>();

    InstallationBuilder(ReleaseInputs release) throws IOException {
        this.release = release;
        Path lib = release.source("server/target/headgate/lib");
        try (DirectoryStream<Path> built = Files.newDirectoryStream(lib, "*.jar")) {
            built.forEach(jar -> jars.put(jar.getFileName().toString(), jar));
        }
    }

    /** The class path, by the names that its jars have in packages. */
    SortedMap<String, Path> jars() {
        return Collections.unmodifiableSortedMap(jars);
    }

    /** For any system and any Java that is new enough. */
    PackageTree portable() throws IOException {
        return home(jars, CompressionLibraries::belongsInPortableJar);
    }

    /**
     * For this system. Native libraries are files of their own: they would otherwise be unpacked into {@code /tmp}
     * at each start, which takes time and fails where that is read-only or mounted {@code noexec}.
     *
     * @param runtime see {@link LinkedRuntime}
     */
    PackageTree complete(Path runtime) throws IOException {
        String system = (release.isLinux() ? "linux-" : "osx-")
                + (release.architecture().equals("arm64") ? "aarch_64" : "x86_64"); // as Netty says
        SortedMap<String, Path> classPath = new TreeMap<>(jars);
        Path libraries = Files.createDirectory(release.scratch().resolve("native"));
        for (var jar : jars.entrySet()) {
            var isNative = NATIVE.matcher(jar.getKey());
            if (isNative.matches()) {
                classPath.remove(jar.getKey());
                if (isNative.group("system").equals(system)) {
                    unpack(jar.getValue(), name -> name.startsWith("META-INF/native/"), libraries);
                }
            } else {
                unpack(jar.getValue(), name -> CompressionLibraries.isLibraryFor(system, name), libraries);
            }
        }
        return home(classPath, CompressionLibraries::belongsInCompleteJar)
                .folder("lib", libraries)
                .folder("runtime", runtime);
    }

    private static void unpack(Path jar, Predicate<String> isWanted, Path libraries) throws IOException {
        try (var file = new JarFile(jar.toFile())) {
            for (var entry : file.stream()
                    .filter(each -> isWanted.test(each.getName()) && !each.isDirectory())
                    .toList()) {
                String name = entry.getName().substring(entry.getName().lastIndexOf('/') + 1);
                Files.copy(file.getInputStream(entry), libraries.resolve(name));
            }
        }
    }

    private PackageTree home(SortedMap<String, Path> classPath, Predicate<String> isWanted) throws IOException {
        Path options = release.source("release/java-options");
        MessageDigest content = OciImageWriter.sha256();
        content.update(Files.readAllBytes(options));
        PackageTree home = new PackageTree()
                .file("bin/headgate", release.source("release/launcher"))
                .file("lib/find-java", release.source("release/find-java"))
                .file("lib/java-options", options)
                .file("lib/store-options", release.source("release/store-options"));
        Path jar = Files.createTempFile(release.scratch(), "headgate", ".jar");
        MergedJar.write(jar, classPath, release.version(), isWanted);
        content.update(Files.readAllBytes(jar));
        return home.file("lib/headgate.jar", jar)
                .text("lib/contents", """
                        # For the launcher, which has set home.
                        # The jar and its options in one number: an AOT cache is found by it, never another version's.
                        build=%s
                        class_path="$home/lib/headgate.jar"
                        """.formatted(HexFormat.of().formatHex(content.digest(), 0, 8)));
    }
}
