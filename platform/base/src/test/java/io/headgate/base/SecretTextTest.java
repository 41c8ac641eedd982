package io.headgate.base;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SecretTextTest {
    private static String bytes(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s", "%s\n", "\uFEFF%s\r\n", "\uFEFF \t%s \r\n\r\n"})
    void aSecretIsTheSameHoweverItWasSaved(String format) {
        String secret = "p\u00e4ss word\u00e0";
        String saved = format.replace("%s", secret);

        assertThat(SecretText.of(saved)).isEqualTo(secret);
        assertThat(SecretText.ofBytes(bytes(saved))).isEqualTo(bytes(secret));
    }

    @Test
    void aLaterMarkIsRemovedFromTextButNotFromBinaryKeys() {
        assertThat(SecretText.of("a\uFEFFb")).isEqualTo("ab");
        assertThat(SecretText.ofBytes(bytes("a\uFEFFb"))).isEqualTo(bytes("a\uFEFFb"));
    }

    @Test
    void aPasswordCanKeepItsSpaces() {
        assertThat(SecretText.withoutByteOrderMark("\uFEFF a\uFEFF ")).isEqualTo(" a\uFEFF ");
        assertThat(SecretText.withoutByteOrderMark("")).isEmpty();
    }
}
