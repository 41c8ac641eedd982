package io.headgate.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the reloading of a value built from two files that must match. The test polls in place of the thread. */
class FileReloaderTest {
    @TempDir
    private Path folder = Path.of("");

    private int made;

    private String pair() throws IOException {
        made++;
        String left = Files.readString(folder.resolve("left"));
        String right = Files.readString(folder.resolve("right"));
        if (!left.equals(right)) {
            throw new IOException(left + " does not fit " + right);
        }
        return left;
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(folder.resolve(name), text);
    }

    private FileReloader<String> renewed() throws IOException {
        return FileReloader.of(List.of(folder.resolve("left"), folder.resolve("right")), this::pair);
    }

    @Test
    void aPairIsTakenOverWhenItFitsAndOnlyThen() throws Exception {
        write("left", "1");
        write("right", "1");
        FileReloader<String> renewed = renewed();
        renewed.close(); // nobody looks but this test
        assertThat(renewed.get()).isEqualTo("1");

        write("left", "2");
        renewed.look();
        renewed.look();
        assertThat(renewed.get()).isEqualTo("1");
        assertThat(renewed.problem()).isEqualTo("2 does not fit 1");

        write("right", "2");
        renewed.look();
        assertThat(renewed.get()).isEqualTo("2");
        assertThat(renewed.problem()).isNull();
        assertThat(made).isEqualTo(3);

        // Written again, but the same.
        write("right", "2");
        renewed.look();
        assertThat(made).isEqualTo(3);
    }

    @Test
    void aFileThatIsBeingReplacedIsWaitedFor() throws Exception {
        write("left", "1");
        write("right", "1");
        FileReloader<String> renewed = renewed();
        renewed.close();

        Files.delete(folder.resolve("left"));
        renewed.look();
        assertThat(renewed.get()).isEqualTo("1");
        assertThat(renewed.problem()).isNull();

        // There, but not to be read; then as it was.
        Files.createDirectory(folder.resolve("left"));
        renewed.look();
        assertThat(renewed.problem()).startsWith(folder.resolve("left").toString());
        Files.delete(folder.resolve("left"));
        write("left", "1");
        renewed.look();
        assertThat(renewed.problem()).isNull();
    }

    @Test
    void whatCannotBeUsedAtFirstIsRefused() throws Exception {
        write("left", "1");
        write("right", "2");
        assertThatThrownBy(this::renewed).hasMessage("1 does not fit 2");
    }
}
