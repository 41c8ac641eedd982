package io.headgate.proxy.files;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.message.ByteRange;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsers of paths, ranges, encodings and dates. */
final class FileRequestParsingTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "a",
                "/..",
                "/../a",
                "/a/./b",
                "/a/%2e%2E/b",
                "/.%2e",
                "/a%2Fb",
                "/a%5cb",
                "/a\\b",
                "/a%00",
                "/%",
                "/%4",
                "/%zz"
            })
    void aPathThatCouldLeaveItsDirectoryNamesNoFile(String path) {
        assertThat(FilePaths.decode(path)).isNull();
    }

    @Test
    void aPathIsDecodedOnce() {
        assertThat(FilePaths.decode("/%252e%252e/a%20b+c/...")).isEqualTo("/%2e%2e/a b+c/...");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bytes=0-0                          | 0..1
            Bytes=90-                          | 90..100
            bytes=-10                          | 90..100
            bytes=-1000                        | 0..100
            bytes=50-99999999999999999999      | 50..100
            bytes=20-29, ,0-9,200-             | 20..30 0..10
            bytes=100-                         | ''
            bytes=99999999999999999999-        | ''
            bytes=-0                           | ''
            bytes=9-5                          | ''
            bytes=0-9,x                        | ''
            bytes=0-60,40-99                   |
            items=0-9                          |
            """)
    void rangesAreClampedToTheFile(String header, @Nullable String expected) {
        List<ByteRange> ranges = ByteRange.parse(header, 100);
        String actual = ranges == null
                ? null
                : ranges.stream().map(range -> range.from() + ".." + range.to()).collect(joining(" "));
        assertThat(actual).isEqualTo(expected);
    }

    @Test
    void theNumberOfRangesIsBounded() {
        String most = "bytes=0-0" + ",0-0".repeat(ByteRange.MAX_RANGES - 1);
        assertThat(ByteRange.parse(most, 100)).hasSize(ByteRange.MAX_RANGES);
        assertThat(ByteRange.parse(most + ",0-0", 100)).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gzip, deflate, br, zstd   | br zstd gzip
            br;q=0.5, GZIP ; Q=0.9    | gzip br
            *, br;q=0                 | zstd gzip
            gzip;q=0.5, identity      | ''
            gzip;q=high, brotli       | ''
            """)
    void encodingsAreOrderedByWeightAndThenAsConfigured(String header, String expected) {
        var accepted = PrecompressedEncoding.accepted(List.of(PrecompressedEncoding.values()), header);
        assertThat(accepted.stream().map(PrecompressedEncoding::token).collect(joining(" ")))
                .isEqualTo(expected);
    }
}
