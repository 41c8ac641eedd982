package io.headgate.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class Http3ResponseReaderTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            one DATA frame            | 01030000d9 0003616263                        | true
            long lengths and grease   | 0140040000d9c4 402101ff 0000 000161 0040026263 | true
            status 404                | 01030000db 0003616263                        | false
            no headers                | 0003616263                                   | false
            a short body              | 01030000d9 00026162                          | false
            a long body               | 01030000d9 000461626364                      | false
            a truncated frame         | 01030000d9 0004616263                        | false
            a truncated frame header  | 01030000d9 0003616263 40                     | false
            """)
    void onlyStatus200WithThreeBytesSucceedsHoweverItIsSplit(String name, String hex, boolean isSuccess) {
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        for (int split = 0; split <= bytes.length; split++) {
            var reader = new Http3ResponseReader();
            reader.read(Unpooled.wrappedBuffer(bytes, 0, split));
            reader.read(Unpooled.wrappedBuffer(bytes, split, bytes.length - split));

            assertThat(reader.isSuccess(3)).as("%s, split at %d", name, split).isEqualTo(isSuccess);
        }
    }
}
