package io.headgate.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class MergedJarTest {
    private static final String MULTI_RELEASE = "Manifest-Version: 1.0\nMulti-Release: true\n";
    private static final String SERVICE = "META-INF/services/a.Service";

    @TempDir
    private Path folder = Path.of("");

    private final SortedMap<String, Path> jars = new TreeMap<>();

    private void jar(String name, Map<String, String> files) throws IOException {
        Path jar = folder.resolve(name);
        try (var out = new JarOutputStream(Files.newOutputStream(jar))) {
            for (var file : new TreeMap<>(files).entrySet()) {
                out.putNextEntry(new JarEntry(file.getKey()));
                out.write(file.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
        jars.put(name, jar);
    }

    @Test
    void picocliGetsAClassFormatThatAnAotCacheAccepts() throws Exception {
        jars.put(
                "picocli.jar",
                Path.of(CommandLine.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI()));
        Path merged = folder.resolve("merged.jar");
        MergedJar.write(merged, jars, "1.2.3", _ -> true);

        try (var jar = new JarFile(merged.toFile())) {
            List<JarEntry> classes = jar.stream()
                    .filter(entry -> entry.getName().endsWith(".class"))
                    .toList();
            assertThat(classes).isNotEmpty().allSatisfy(entry -> {
                ClassModel model =
                        ClassFile.of().parse(jar.getInputStream(entry).readAllBytes());
                assertThat(model.majorVersion()).isGreaterThanOrEqualTo(ClassFile.JAVA_7_VERSION);
                assertThat(ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(
                                        ClassHierarchyResolver.ofClassLoading(CommandLine.class.getClassLoader())))
                                .verify(model))
                        .isEmpty();
            });
        }
    }

    @Test
    void whatAJarHasIsThereAndServicesOfAllAre() throws Exception {
        jar("a.jar", Map.of("a/A.class", "A", SERVICE, "a.A", "META-INF/LICENSE", "of a", "module-info.class", "a"));
        jar("b.jar", Map.of("b/B.class", "B", SERVICE, "b.B", "META-INF/LICENSE", "of b", "module-info.class", "b"));
        Path one = folder.resolve("one");
        MergedJar.write(one, jars, "1.2.3", _ -> true);
        try (var made = new JarFile(one.toFile())) {
            assertThat(made.stream().map(JarEntry::getName))
                    .containsExactly(JarFile.MANIFEST_NAME, "META-INF/LICENSE", SERVICE, "a/A.class", "b/B.class");
            assertThat(made.getInputStream(made.getEntry(SERVICE))).hasContent("a.A\nb.B");
            assertThat(made.getInputStream(made.getEntry("b/B.class"))).hasContent("B");
            assertThat(made.getManifest().getMainAttributes().getValue(Attributes.Name.IMPLEMENTATION_VERSION))
                    .isEqualTo("1.2.3");
        }
    }

    @Test
    void theJarsOfTwoArchitecturesMayHaveTheSameMetadataForGraalVm() throws Exception {
        String metadata = "META-INF/native-image/io.netty/netty-codec-native-quic/jni-config.json";
        jar("a.jar", Map.of(metadata, "", "META-INF/native/a.so", ""));
        jar("b.jar", Map.of(metadata, "", "META-INF/native/b.so", ""));
        Path one = folder.resolve("one");
        MergedJar.write(one, jars, "1.2.3", _ -> true);
        try (var made = new JarFile(one.toFile())) {
            assertThat(made.stream().map(JarEntry::getName))
                    .containsExactly(JarFile.MANIFEST_NAME, "META-INF/native/a.so", "META-INF/native/b.so");
        }
    }

    @Test
    void newerClassesAreThoseOfJarsThatSaySo() throws Exception {
        jar("a.jar", Map.of("META-INF/MANIFEST.MF", MULTI_RELEASE, "META-INF/versions/9/a/A.class", "newer"));
        jar("b.jar", Map.of("META-INF/versions/9/b/B.class", "a leftover"));
        Path one = folder.resolve("one");
        MergedJar.write(one, jars, "1.2.3", _ -> true);
        try (var made = new JarFile(one.toFile())) {
            assertThat(made.isMultiRelease()).isTrue();
            assertThat(made.stream().map(JarEntry::getName))
                    .containsExactly(JarFile.MANIFEST_NAME, "META-INF/versions/9/a/A.class");
        }
    }

    @Test
    void thePortableJarHasTheCompressionLibrariesOfSupportedSystemsOnly() throws Exception {
        jar("a.jar", Map.of("lib/osx-aarch64/libbrotli.dylib", "", "lib/linux-s390x/libbrotli.so", ""));
        jar("b.jar", Map.of("b/B.class", "", "linux/amd64/libzstd-jni-1.so", "", "win/x86/libzstd-jni-1.dll", ""));
        String lz4 = "net/jpountz/util/linux/%s/liblz4-java.so";
        jar("c.jar", Map.of(lz4.formatted("amd64"), "", lz4.formatted("s390x"), ""));
        String snappy = "org/xerial/snappy/native/Linux/%s/libsnappyjava.so";
        jar("d.jar", Map.of(snappy.formatted("x86_64"), "", snappy.formatted("x86"), ""));
        Path one = folder.resolve("one");
        MergedJar.write(one, jars, "1.2.3", CompressionLibraries::belongsInPortableJar);
        try (var made = new JarFile(one.toFile())) {
            assertThat(made.stream().map(JarEntry::getName))
                    .containsExactly(
                            JarFile.MANIFEST_NAME,
                            "b/B.class",
                            "lib/osx-aarch64/libbrotli.dylib",
                            "linux/amd64/libzstd-jni-1.so",
                            lz4.formatted("amd64"),
                            snappy.formatted("x86_64"));
        }
    }

    @Test
    void aClassOfTwoJarsIsRefused() throws Exception {
        jar("a.jar", Map.of("a/A.class", "one"));
        jar("b.jar", Map.of("a/A.class", "another"));
        assertThatThrownBy(() -> MergedJar.write(folder.resolve("one"), jars, "1.2.3", _ -> true))
                .isInstanceOf(IOException.class)
                .hasMessage("b.jar: a/A.class is also in another jar");
    }
}
