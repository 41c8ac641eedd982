package io.headgate.pages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * Checks the samples of the page file and of the entry stream, which must stay readable. They must also match what is
 * written today; if only the packing has changed, {@code -Dheadgate.rewrite=true} replaces them.
 */
final class PageFormatTest {
    private static final Path SAMPLES = Path.of("src/test/resources/io/headgate/pages/format-1");

    private final TreesModel model = new TreesModel();

    /** Writes a branch, leaves with a common prefix, a node on pages that are not adjacent, and empty trees. */
    private OpenPages write() {
        var pages = new OpenPages(PageSettings.DEFAULT);
        pages.edit(editor -> {
            for (int i = 0; i < 60; i++) {
                model.put(editor, 0, new ModelEntry("/key/" + i, ("value " + i).repeat(10), i * 100L, i % 3 > 0));
            }
            model.put(editor, 7, new ModelEntry("", "", 0, /* isCounted= */ false));
        });
        pages.checkpoint();
        pages.edit(editor -> model.delete(editor, 0, "/key/0"));
        pages.checkpoint();
        pages.edit(editor ->
                model.put(editor, 3, new ModelEntry("\u00ff", "large".repeat(2_000), 1L << 62, /* isCounted= */ true)));
        pages.metadata = ModelEntry.bytes("metadata");
        pages.checkpoint();
        return pages;
    }

    private static byte[] sample(String name, byte[] written) throws IOException {
        if (Boolean.getBoolean("headgate.rewrite")) {
            Files.write(Files.createDirectories(SAMPLES).resolve(name), written);
        }
        return Files.readAllBytes(SAMPLES.resolve(name));
    }

    @Test
    void pageFileMatchesItsSample() throws IOException {
        OpenPages pages = write();
        byte[] written = pages.disk.contents((int) pages.disk.size()).array();
        byte[] sample = sample("pages", written);
        var file = new MemoryFile();
        file.write(0, ByteBuffer.wrap(sample));

        PageFile.Opened opened = PageFile.open(file, PageSettings.DEFAULT).orElseThrow();

        model.assertMatches(opened.snapshot());
        assertThat(opened.metadata()).isEqualTo(ByteBuffer.wrap(pages.metadata));
        assertThat(written).isEqualTo(sample);
    }

    @Test
    void entryStreamMatchesItsSample() throws IOException {
        byte[] written = new EntryStream(write().current).next(1 << 20);
        byte[] sample = sample("entries", written);
        var copy = new OpenPages(PageSettings.DEFAULT);

        copy.edit(editor -> EntryStream.load(ByteBuffer.wrap(sample), editor));

        model.assertMatches(copy.current);
        assertThat(written).isEqualTo(sample);
    }
}
