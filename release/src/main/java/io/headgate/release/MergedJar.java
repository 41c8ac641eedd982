package io.headgate.release;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Merges all jars of a class path into one. Java opens every jar when it looks for a resource that none has, which
 * happens several times at start-up; with one jar, start-up takes 10% less time.
 */
final class MergedJar {
    /** Any will do, as long as it is always the same. */
    private static final LocalDateTime TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

    /** Metadata that describes one jar or module. */
    private static final Pattern OF_ONE = Pattern.compile(
            "META-INF/((.+/)?MANIFEST\\.MF|INDEX\\.LIST|[^/]+\\.(SF|RSA|DSA|EC)|(maven|proguard|native-image)/.*)"
                    + "|(.*/)?module-info\\.class");

    /** Java would instantiate Bouncy Castle's providers, which nothing uses, in its search for one of its own. */
    private static final String SECURITY_PROVIDERS = "META-INF/services/java.security.Provider";

    /** Lists: each jar has its own lines of them. */
    private static final Pattern LISTS = Pattern.compile("META-INF/(services/.+|io\\.netty\\.versions\\.properties)");

    /** Files that several jars have, and nobody reads at run time. */
    private static final Pattern TEXTS = Pattern.compile("META-INF/(license/.+|[^/]*(LICENSE|NOTICE)[^/]*)|.+\\.proto");

    private MergedJar() {}

    /**
     * Writes it.
     *
     * @param jars in the order of the class path
     * @param version of the whole
     * @param isWanted selects the files to keep, by their paths in the jars
     * @throws IOException if two jars have the same class, too: one of them would be lost
     */
    static void write(Path to, SortedMap<String, Path> jars, String version, Predicate<String> isWanted)
            throws IOException {
        SortedMap<String, ByteArrayOutputStream> files = new TreeMap<>();
        for (var jar : jars.entrySet()) {
            try (var file = new JarFile(jar.getValue().toFile())) {
                for (JarEntry entry : Collections.list(file.entries())) {
                    String name = entry.getName();
                    boolean isIgnored = name.startsWith("META-INF/versions/") && !file.isMultiRelease();
                    if (!entry.isDirectory()
                            && !isIgnored
                            && isWanted.test(name)
                            && !name.equals(SECURITY_PROVIDERS)
                            && !OF_ONE.matcher(name).matches()) {
                        byte[] content = file.getInputStream(entry).readAllBytes();
                        add(files, name, needsStackMaps(name) ? withStackMaps(content) : content, jar.getKey());
                    }
                }
            }
        }
        try (var out = new ZipOutputStream(Files.newOutputStream(to))) {
            put(out, JarFile.MANIFEST_NAME, manifest(version));
            for (var file : files.entrySet()) {
                put(out, file.getKey(), file.getValue().toByteArray());
            }
        }
    }

    /** Picocli is compiled for Java 5. An AOT cache omits such classes, and every lambda that refers to one. */
    private static boolean needsStackMaps(String name) {
        return name.startsWith("picocli/") && name.endsWith(".class");
    }

    /** Converts a class file to the format of Java 7, the first that requires stack maps. Its code stays the same. */
    private static byte[] withStackMaps(byte[] classFile) {
        ClassFile format = ClassFile.of(
                ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
                ClassFile.ClassHierarchyResolverOption.of(
                        ClassHierarchyResolver.ofClassLoading(MergedJar.class.getClassLoader())));
        ClassModel old = format.parse(classFile);
        if (old.majorVersion() >= ClassFile.JAVA_7_VERSION) {
            return classFile;
        }
        ClassTransform version = (builder, element) -> builder.with(
                element instanceof ClassFileVersion ? ClassFileVersion.of(ClassFile.JAVA_7_VERSION, 0) : element);
        return format.transformClass(
                old, version.andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)));
    }

    /** By the version, a program knows itself. */
    private static byte[] manifest(String version) {
        return "Manifest-Version: 1.0\nMulti-Release: true\nImplementation-Version: %s\n\n"
                .formatted(version)
                .getBytes(StandardCharsets.US_ASCII);
    }

    private static void add(SortedMap<String, ByteArrayOutputStream> files, String name, byte[] content, String jar)
            throws IOException {
        ByteArrayOutputStream there = files.get(name);
        if (there == null) {
            there = new ByteArrayOutputStream(content.length + 1);
            there.writeBytes(content);
            files.put(name, there);
        } else if (LISTS.matcher(name).matches()) {
            there.write('\n');
            there.writeBytes(content);
        } else if (!TEXTS.matcher(name).matches()) {
            throw new IOException(jar + ": " + name + " is also in another jar");
        }
    }

    private static void put(ZipOutputStream out, String name, byte[] content) throws IOException {
        var entry = new ZipEntry(name);
        entry.setTimeLocal(TIME);
        out.putNextEntry(entry);
        out.write(content);
        out.closeEntry();
    }
}
