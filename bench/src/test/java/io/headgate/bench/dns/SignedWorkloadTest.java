package io.headgate.bench.dns;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import org.junit.jupiter.api.Test;

/** The responses are from Knot's {@code mod-onlinesign}. */
class SignedWorkloadTest {
    private static final String KEYS = """
            AACEAAABAAIAAAABBWJlbmNoB2V4YW1wbGUAADAAAcAMADAAAQAAADwARAEBAw1F7KcsJ5w1CAD7hj0zR7LDzKTmMA3/pJmzJEsBPNgB
            fZLyYci/S3Q2BT+PKVZ8IJRZSW8e1QtEGhlEEBvgFtWBwAwALgABAAAAPABhADANAgAAADxrT1pjazzQS1E0BWJlbmNoB2V4YW1wbGUA
            7lDAHl9DLcMaB+hKyLV+LD24NK4+AWV+OfL/VMqfNcDBv4NtQZkMVTZ+xegT1EqVKrVbMYK0O2hj4XWoyC4dngAAKQTQAACAAAAA
            """;

    private static final int EXISTING = 700;
    private static final String ADDRESS = """
            AACEAAABAAIAAAABCG4wMDAwMDA3BWJlbmNoB2V4YW1wbGUAAAEAAcAMAAEAAQAAADwABAoAAAfADAAuAAEAAAA8AGEAAQ0DAAAAPGtP
            WmNrPNBLUTQFYmVuY2gHZXhhbXBsZQC7Wfu7WcPXe0yR3HA1ziiiKSMajRuEStskPUFV0mAhmcOJ/xy1UugMv/MgQotWgrhjtllAIsFb
            n0pPbh/FqmhpAAApBNAAAIAAAAA=
            """;

    private static final int MISSING = 99;
    private static final String DENIAL = """
            AACEAAABAAAABAABCHIwMDAwMDMzBWJlbmNoB2V4YW1wbGUAAAEAAcAVAAYAAQAAADwAIgNuczHAFQVhZG1pbsAVAAAAAQAAHCAAAAcI
            AAP0gAAAADzADAAvAAEAAAA8ACIBAAhyMDAwMDAzMwViZW5jaAdleGFtcGxlAAAGAAAACAADwBUALgABAAAAPABhAAYNAgAAADxrT1pj
            azzQS1E0BWJlbmNoB2V4YW1wbGUAnm8BfdOCygCEWPF/t0XiWuUfuow/JekkihrIyT3m1TVfjH6mS2QpNhj5oIl49IyKG+rCxPRPoJZl
            FUWGPEvqncAMAC4AAQAAADwAYQAvDQMAAAA8a09aY2s80EtRNAViZW5jaAdleGFtcGxlAKE6RUhq7xhON2GpOHp0VcHYflQmOhubsIuB
            nGMs466k19pvtiyTbTK7/O2x6sw5YLNEUZwSQZo8nPRxaGeUBqUAACkE0AAAgAAAAA==
            """;

    private final SignedWorkload workload = new SignedWorkload(new DnsDataset.Signed(10, /* existingPercent= */ 50));

    private static ByteBuffer message(String base64) {
        return ByteBuffer.wrap(Base64.getMimeDecoder().decode(base64));
    }

    @Test
    void signedResponsesAreRightForTheirOwnQueries() throws IOException {
        assertThat(workload.isRight(EXISTING, message(ADDRESS))).isTrue();
        assertThat(workload.isRight(MISSING, message(DENIAL))).isTrue();
        assertThat(workload.isRight(EXISTING + 100, message(ADDRESS))).isFalse();
        assertThat(workload.isRight(MISSING - 1, message(DENIAL))).isFalse();
        assertThat(workload.problems(SignatureVerifier.of(message(KEYS)))).isEmpty();
    }

    @Test
    void aResponseWithoutItsLastSignatureIsNotRight() {
        assertThat(workload.isRight(EXISTING, message(ADDRESS).putShort(6, (short) 1)))
                .isFalse();
        assertThat(workload.isRight(MISSING, message(DENIAL).putShort(8, (short) 3)))
                .isFalse();
    }

    @Test
    void aWrongSignatureIsAProblem() throws IOException {
        ByteBuffer forged = message(DENIAL);
        int last = forged.limit() - SignedResponse.OPT_BYTES - 1;
        forged.put(last, (byte) (forged.get(last) + 1));

        assertThat(workload.isRight(MISSING, forged)).isTrue();
        assertThat(workload.problems(SignatureVerifier.of(message(KEYS))))
                .containsExactly("1 of 1 sampled responses have an invalid signature");
    }
}
