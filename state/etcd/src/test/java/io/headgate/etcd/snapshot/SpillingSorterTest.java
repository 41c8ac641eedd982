package io.headgate.etcd.snapshot;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

class SpillingSorterTest {
    @TempDir
    private static Path directory;

    @HegelTest(testCases = 50)
    void theResultIsThatOfAStableSortInMemory(TestCase tc) throws IOException {
        List<Map.Entry<Long, String>> expected = new ArrayList<>();
        List<Map.Entry<Long, String>> sorted = new ArrayList<>();
        try (var sorter = new SpillingSorter(directory, tc.draw(integers(0, 4_000), "memory"))) {
            for (int i = tc.draw(integers(0, 40), "values"); i > 0; i--) {
                long key = tc.draw(integers(-2, 3), "key");
                String value = (i + " ").repeat(tc.draw(integers(0, 300), "repeats"));
                sorter.add(key, value.getBytes(StandardCharsets.UTF_8));
                expected.add(Map.entry(key, value));
            }
            assertThat(directory).isEmptyDirectory();
            sorter.drain((key, value) -> sorted.add(Map.entry(key, new String(value, StandardCharsets.UTF_8))));
        }
        expected.sort(Map.Entry.comparingByKey(Long::compareUnsigned));
        assertThat(sorted).isEqualTo(expected);
    }
}
