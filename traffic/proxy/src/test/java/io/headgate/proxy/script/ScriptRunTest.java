package io.headgate.proxy.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class ScriptRunTest {
    private static final String PASSED = "passed";
    private static final TcpScript POSTGRESQL = new PostgresqlScript("postgres");
    private static final TcpScript MYSQL = new MysqlScript("headgate");
    private static final String GREETING = mysqlPacket(0, "\n8.4.0\0");

    private record Outcome(String sent, String result) {}

    /** Runs a script with every size of pieces, which must make no difference. */
    private static Outcome run(TcpScript script, String reply) {
        Outcome whole = run(script, reply, reply.length());
        for (int size = 1; size < Math.min(reply.length(), 20); size++) {
            assertThat(run(script, reply, size)).isEqualTo(whole);
        }
        return whole;
    }

    private static Outcome run(TcpScript script, String reply, int pieceBytes) {
        ScriptRun run = script.newRun();
        var sent = new StringBuilder(new String(run.step(new byte[0]), ISO_8859_1));
        for (int at = 0; at < reply.length(); at += pieceBytes) {
            String piece = reply.substring(at, Math.min(reply.length(), at + pieceBytes));
            sent.append(new String(run.step(piece.getBytes(ISO_8859_1)), ISO_8859_1));
        }
        return new Outcome(
                sent.toString(), run.isDone() ? Objects.requireNonNullElse(run.failure(), PASSED) : run.awaited());
    }

    private static TcpScript steps(String... sendAndExpect) {
        List<SendExpectScript.Step> steps = new ArrayList<>();
        for (int i = 0; i < sendAndExpect.length; i += 2) {
            steps.add(new SendExpectScript.Step(
                    HexFormat.of().formatHex(sendAndExpect[i].getBytes(ISO_8859_1)),
                    HexFormat.of().formatHex(sendAndExpect[i + 1].getBytes(ISO_8859_1))));
        }
        return new SendExpectScript(steps);
    }

    private static String postgresqlMessage(char type, String body) {
        return type + "\0\0\0" + (char) (4 + body.length()) + body;
    }

    private static String mysqlPacket(int sequence, String payload) {
        return (char) payload.length() + "\0\0" + (char) sequence + payload;
    }

    @Test
    void eachStepWaitsForItsTextAfterThePreviousMatch() {
        TcpScript script = steps("", "220", "A", "OK", "B", "OK", "QUIT", "");

        assertThat(run(script, "22 2220 hi OOK OK")).isEqualTo(new Outcome("ABQUIT", PASSED));
        assertThat(run(script, "OK 220 OK")).isEqualTo(new Outcome("AB", "the expected reply of step 3"));
        assertThat(run(script, "421")).isEqualTo(new Outcome("", "the expected reply of step 1"));
    }

    @Test
    void anEndlessReplyFailsWithoutRevealingWhatWasSentOrReceived() {
        TcpScript script = steps("AUTH secret", "OK");

        assertThat(run(script, "secret".repeat(20_000) + "OK", 1000).result())
                .isEqualTo("received 64 KiB while waiting for the expected reply of step 1");
        assertThat(script.toString()).doesNotContain("secret", "736563726574");
    }

    @Test
    void postgresqlPassesUnlessItRejectsEveryClient() {
        String session = postgresqlMessage('R', "\0\0\0\0") + postgresqlMessage('S', "a\0b\0");

        assertThat(run(POSTGRESQL, session + postgresqlMessage('Z', "I")).sent())
                .endsWith("X\0\0\0\4");
        assertThat(run(POSTGRESQL, postgresqlMessage('R', "\0\0\0\nSCRAM-SHA-256\0\0"))
                        .result())
                .isEqualTo(PASSED);
        assertThat(run(POSTGRESQL, session + postgresqlMessage('E', "C3D000\0Mno\0\0"))
                        .result())
                .isEqualTo(PASSED);
        assertThat(run(POSTGRESQL, postgresqlMessage('E', "SFATAL\0C57P03\0Mstarting\nup\0\0"))
                        .result())
                .isEqualTo("PostgreSQL: starting?up");
        assertThat(run(POSTGRESQL, "HTTP/1.1 400").result()).contains("does not speak");
    }

    @Test
    void mysqlCompletesTheHandshakeAndPassesIfOnlyTheLoginIsDenied() {
        Outcome switched = run(MYSQL, GREETING + mysqlPacket(2, "\376caching_sha2_password\0") + mysqlPacket(4, "\0"));

        assertThat(switched.sent()).endsWith(mysqlPacket(3, "") + mysqlPacket(0, "\1"));
        assertThat(switched.result()).isEqualTo(PASSED);
        assertThat(run(MYSQL, GREETING + mysqlPacket(2, "\377\025\004#28000denied"))
                        .result())
                .isEqualTo(PASSED);
        assertThat(run(MYSQL, GREETING + mysqlPacket(2, "\377\020\004#08004full"))
                        .result())
                .isEqualTo("MySQL error 1040: full");
        assertThat(run(MYSQL, mysqlPacket(0, "\377\151\004blocked")).result()).isEqualTo("MySQL error 1129: blocked");
        assertThat(run(MYSQL, "SSH-2.0-OpenSSH").result()).contains("does not speak");
    }

    @Test
    void redisPassesWithPongOrIfItNeedsAPassword() {
        assertThat(run(new RedisScript(), "+PONG\r\n").result()).isEqualTo(PASSED);
        assertThat(run(new RedisScript(), "-NOAUTH Authentication required.\r\n")
                        .result())
                .isEqualTo(PASSED);
        assertThat(run(new RedisScript(), "-LOADING wait\r\n").result()).isEqualTo("Redis: LOADING wait");
        assertThat(run(new RedisScript(), "220 mail\r\n").result()).contains("does not speak");
    }
}
