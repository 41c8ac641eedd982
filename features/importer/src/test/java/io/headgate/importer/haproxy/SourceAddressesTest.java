package io.headgate.importer.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
final class SourceAddressesTest {
    @TempDir
    private Path directory = Path.of("");

    /** The expected values are those of HAProxy's {@code set-src}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    192.0.2.1:80                | 192.0.2.1   | 192.0.2.1
    10.0.0.1, 192.000.02.1:80   | 192.0.2.1   | 192.0.2.1
    192.0.2.1 10.0.0.1          | 192.0.2.1   | none
    192.0.2.1.7                 | none        | none
    192.0.2.256                 | none        | none
    2001:db8::1                 | 2001:db8::1 | 2001:db8::1
    [2001:db8::1]               | none        | 2001:db8::1
    [2001:db8::1]:80            | none        | none
    2001:DB8:0:0:0:0:0:1        | 2001:DB8:0:0:0:0:0:1 | 2001:DB8:0:0:0:0:0:1
    ::ffff:192.0.2.1            | ::ffff:192.0.2.1     | ::ffff:192.0.2.1
    1:2:3                       | none        | none
    """)
    void readsAnAddressAsHaproxyDoes(String header, String ofHdr, String ofHdrIp) {
        assertThat(address(header, /* isStrict= */ false)).isEqualTo(ofHdr);
        assertThat(address(header, /* isStrict= */ true)).isEqualTo(ofHdrIp);
    }

    private static String address(String header, boolean isStrict) {
        var output = new OutputConfig();
        new SampleMaps(output).address("a", /* position= */ -1, isStrict, ValueTemplate.EMPTY);
        for (Object entry : (List<?>)
                Objects.requireNonNull(output.document().map("maps").map("a").get("patterns"))) {
            var pattern = (OutputMap) entry;
            Matcher value =
                    Pattern.compile(String.valueOf(pattern.get("regex"))).matcher(header);
            if (value.matches()) {
                return value.replaceFirst(String.valueOf(pattern.get("value")).replaceAll("[^$0-9.]", ""));
            }
        }
        return "none";
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    set-src hdr(a) if { src 10.0.0.1 }                                               | true
    deny unless { src 10.0.0.1 }; http-request set-src hdr(a) if { src 10.0.0.1 }    | true
    set-src hdr(a) unless { src 10.0.0.1 }                                           | false
    set-src hdr(a)                                                                   | false
    set-src hdr(a) if { src 10.0.0.1 }; http-request set-header X-Forwarded-Proto a  | false
    """)
    void keepsTheSchemeThatAListedProxySends(String rules, boolean isKept) throws IOException {
        String output = ImportedProxy.listen(directory, "http-request " + rules).complete();

        assertThat(output.contains("${header.x-forwarded-proto}")).as(output).isEqualTo(isKept);
    }
}
