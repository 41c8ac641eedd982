package io.headgate.proxy.accesslog;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.message.ByteSink;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import org.junit.jupiter.api.Test;

final class LogEscapeTest {
    private static String escaped(LogEscape escape, String latin1) {
        var out = new ByteSink(8);
        escape.put(out, latin1);
        return out.asLatin1();
    }

    private static String utf8(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    @Test
    void theDefaultIsThatOfNginx() {
        assertThat(escaped(LogEscape.DEFAULT, "a \"b\\\n\u007f\u00e9~")).isEqualTo("a \\x22b\\x5C\\x0A\\x7F\\xE9~");
    }

    @Test
    void jsonKeepsUtf8AndEscapesControls() {
        assertThat(escaped(LogEscape.JSON, utf8("\"\\\n\t\u001b\u009b\u00e9\u20ac\ud83d\ude00")))
                .isEqualTo("\\\"\\\\\\n\\t\\u001B\\u009B" + utf8("\u00e9\u20ac\ud83d\ude00"));
    }

    @Test
    void jsonIsValidUtf8WithoutControlsWhateverTheBytes() throws CharacterCodingException {
        var decoder = UTF_8.newDecoder();
        for (int pair = 0; pair < 1 << 16; pair++) {
            String bytes = "" + (char) (pair >> 8) + (char) (pair & 255) + "\u0080\u0080";
            CharSequence text = decoder.decode(
                    ByteBuffer.wrap(escaped(LogEscape.JSON, bytes).getBytes(ISO_8859_1)));
            if (text.chars().anyMatch(Character::isISOControl)) {
                throw new AssertionError(Integer.toHexString(pair));
            }
        }
    }
}
