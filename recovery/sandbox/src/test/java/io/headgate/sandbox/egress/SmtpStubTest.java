package io.headgate.sandbox.egress;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SmtpStubTest {
    private final SmtpStub dialog = new SmtpStub(/* isSecure= */ true);

    private String codes(String... lines) {
        var codes = new StringBuilder();
        for (String line : lines) {
            String reply = dialog.answer(line);
            codes.append(reply.isEmpty() ? "-" : reply.substring(0, 3)).append(' ');
        }
        return codes.toString().strip();
    }

    @Test
    void everyPasswordIsBelievedAndNoneIsKept() {
        assertThat(codes(
                        "EHLO me",
                        "AUTH LOGIN",
                        "bWU=",
                        "c2VjcmV0",
                        "AUTH PLAIN AG1lAHNlY3JldA==",
                        "AUTH PLAIN",
                        "AA=="))
                .isEqualTo("250 334 334 235 235 334 235");
        assertThat(dialog.what() + dialog.content()).isEqualTo("mail from  to ");
    }

    @Test
    void aMailEndsWithItsDotAndTheNextOneBeginsAnew() {
        assertThat(codes("mail FROM:<a@x.example> SIZE=9", "rcpt TO:<b@y.example>", "RCPT TO:<c@y.example>", "DATA"))
                .isEqualTo("250 250 250 354");
        assertThat(codes("Subject: hi", "", "..dots", "QUIT")).isEqualTo("- - - -");
        assertThat(dialog.isComplete()).isFalse();
        assertThat(codes(".")).isEqualTo("250");
        assertThat(dialog.isComplete()).isTrue();
        assertThat(List.of(dialog.what(), dialog.content()))
                .containsExactly("mail from a@x.example to b@y.example, c@y.example", "Subject: hi\n\n.dots\nQUIT\n");
        assertThat(codes("MAIL FROM:<>", "DATA", "QUIT")).isEqualTo("250 503 221");
        assertThat(dialog.isOver()).isTrue();
    }
}
