package io.headgate.proxy.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.headgate.proxy.files.FileOpener.Kind;
import io.headgate.proxy.files.FileOpener.Target;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the confinement to a root with this system's opener and with the portable one. */
@ParameterizedClass
@MethodSource("openers")
final class FileOpenerTest {
    private final FileOpener opener;

    @TempDir
    private Path directory;

    private Path root;

    FileOpenerTest(FileOpener opener) {
        this.opener = opener;
    }

    static Stream<FileOpener> openers() {
        return Stream.of(FileOpener.system(), new PortableFileOpener());
    }

    @BeforeEach
    void createFiles() throws IOException {
        root = directory.resolve("www");
        write("www/docs/page", "public");
        write("www-private/page", "secret");
        write("storage/upload", "upload");
    }

    private Path write(String name, String content) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content);
    }

    private @Nullable Target find(String path) throws IOException {
        var confined = new FileRoot(root, List.of(directory.resolve("storage")), () -> opener);
        return Objects.requireNonNull(confined.resolve()).find(path);
    }

    private OpenFile open(String path) throws IOException {
        try (Target target = Objects.requireNonNull(find(path), path)) {
            return target.open();
        }
    }

    private static String content(OpenFile file) throws IOException {
        try (file) {
            ByteBuffer buffer = ByteBuffer.allocateDirect(100);
            file.read(buffer, 0);
            return ISO_8859_1.decode(buffer.flip()).toString();
        }
    }

    @Test
    void linuxUsesTheRaceFreeOpener() {
        assumeTrue(OS.LINUX.isCurrentOs());
        assertThat(FileOpener.system()).isInstanceOf(LinuxFileOpener.class);
    }

    @Test
    void linksLeadOnlyIntoTheRootAndTheListedDirectories() throws IOException {
        Files.createSymbolicLink(root.resolve("relative"), Path.of("docs/page"));
        Files.createSymbolicLink(root.resolve("absolute"), root.resolve("docs"));
        Files.createSymbolicLink(root.resolve("listed"), Path.of("../storage"));
        Files.createSymbolicLink(root.resolve("file-out"), Path.of("../www-private/page"));
        Files.createSymbolicLink(root.resolve("directory-out"), directory.resolve("www-private"));
        Files.createSymbolicLink(root.resolve("loop"), Path.of("loop"));

        assertThat(content(open("/relative"))).isEqualTo("public");
        assertThat(content(open("/absolute/page"))).isEqualTo("public");
        assertThat(content(open("/listed/upload"))).isEqualTo("upload");
        for (String path :
                List.of("/file-out", "/directory-out/page", "/loop", "/docs/page/x", "/" + "x".repeat(300))) {
            assertThat(find(path)).as(path).isNull();
        }
    }

    @Test
    void aDirectoryThatBecomesALinkAfterTheCheckDoesNotLeadOut() throws IOException {
        try (Target checked = Objects.requireNonNull(find("/docs/page"))) {
            Files.move(root.resolve("docs"), root.resolve("moved"));
            Files.createSymbolicLink(root.resolve("docs"), directory.resolve("www-private"));
            try {
                assertThat(content(checked.open())).isEqualTo("public");
            } catch (FileChangedException _) {
                assertThat(opener).isInstanceOf(PortableFileOpener.class);
            }
        }
    }

    @Test
    @Tag("slow")
    void aFifoIsRecognisedWithoutBeingOpened() throws Exception {
        assertThat(new ProcessBuilder("mkfifo", root + "/fifo").start().waitFor())
                .isZero();
        try (Target fifo = Objects.requireNonNull(find("/fifo"))) {
            assertThat(fifo.kind()).isEqualTo(Kind.SPECIAL);
        }
    }

    @Test
    void namesAreBytesInEveryLocale() throws IOException {
        String name = FilePaths.ofText("/größe 100%.txt");
        Files.writeString(FilePaths.toPath(root + name), "found");
        assertThat(content(open(name))).isEqualTo("found");
    }

    @Test
    void aWriteIsAChangeButAReplacementIsNot() throws IOException {
        Path page = root.resolve("docs/page");
        Files.setLastModifiedTime(page, FileTime.fromMillis(1_000));
        try (OpenFile file = open("/docs/page")) {
            assertThat(file.isRewritten()).isFalse();
            Files.writeString(page, "PUBLIC");
            assertThat(file.isRewritten()).isTrue();
        }
        OpenFile file = open("/docs/page");
        Files.move(write("next", "the next version"), page, StandardCopyOption.ATOMIC_MOVE);
        assertThat(file.isRewritten()).isFalse();
        assertThat(content(file)).isEqualTo("PUBLIC");
    }

    @Test
    void anAppendIsNoRewriteButALongerReplacementIs() throws IOException {
        for (int size : new int[] {0, 6, 2_048, 2_049, 100_000}) {
            Path log = Files.writeString(root.resolve("log"), "a".repeat(size));
            try (OpenFile file = open("/log")) {
                Files.writeString(log, "more", StandardOpenOption.APPEND);
                assertThat(file.isRewritten()).isFalse();
                Files.writeString(log, "b" + "a".repeat(size + 9));
                assertThat(file.isRewritten()).isEqualTo(size > 0);
            }
        }
    }
}
