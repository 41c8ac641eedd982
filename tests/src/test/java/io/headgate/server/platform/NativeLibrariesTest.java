package io.headgate.server.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** Checks that a build on either architecture runs on both. */
final class NativeLibrariesTest {
    /** Netty's names do not all mention Linux. */
    private static final Pattern LINUX_LIBRARY = Pattern.compile("(?i)(META-INF/native/|.*linux).*\\.so");

    @Test
    void everyLinuxLibraryForX86HasAnArm64Sibling() throws IOException {
        Set<String> libraries = new TreeSet<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (entry.endsWith(".jar")) {
                try (var jar = new ZipFile(entry)) {
                    jar.stream()
                            .map(ZipEntry::getName)
                            .filter(name -> name.endsWith(".so"))
                            .forEach(libraries::add);
                }
            }
        }

        assertThat(forLinux(libraries, "x86[-_]64|amd64"))
                .contains(
                        "META-INF/native/libnetty_transport_native_epoll_ARCH.so",
                        "META-INF/native/libnetty_quiche42_linux_ARCH.so")
                .isSubsetOf(forLinux(libraries, "aarch_?64|arm64"));
    }

    /** Returns the paths that mention the architecture, with a placeholder in its place. */
    private static Set<String> forLinux(Set<String> libraries, String architecture) {
        return libraries.stream()
                .filter(LINUX_LIBRARY.asMatchPredicate())
                .map(name -> name.replaceAll(architecture, "ARCH"))
                .filter(name -> name.contains("ARCH"))
                .collect(Collectors.toSet());
    }
}
