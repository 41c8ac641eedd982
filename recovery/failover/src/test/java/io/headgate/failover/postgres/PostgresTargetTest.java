package io.headgate.failover.postgres;

import static java.net.InetSocketAddress.createUnresolved;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class PostgresTargetTest {
    @Test
    void bothFormsOfAConnectionStringMeanTheSame() {
        var expected = new PostgresTarget(
                List.of(createUnresolved("a.example", 5433), createUnresolved("fd00::7", 5432)),
                "ann",
                "my db",
                "it's+@",
                Path.of("/ca.pem"));

        assertThat(PostgresTarget.parse(
                        "postgresql://ann:it's+%40@a.example:5433,[fd00::7]/my%20db?sslrootcert=/ca.pem"))
                .isEqualTo(expected);
        assertThat(PostgresTarget.parse(" host=a.example,fd00::7 port = 5433, user=ann dbname='my db'"
                        + " password='it\\'s+@' sslrootcert=/ca.pem"))
                .isEqualTo(expected);
        assertThat(expected.toString()).doesNotContain("it's");
    }

    @Test
    void defaultsAreThoseOfAPlan() {
        assertThat(PostgresTarget.parse("postgres://db"))
                .isEqualTo(
                        new PostgresTarget(List.of(createUnresolved("db", 5432)), "postgres", "postgres", null, null));
    }

    @Test
    void aRejectedStringIsNotRepeated() {
        for (String text : List.of(
                "hunter2",
                "password=hunter2",
                "host=/run/postgresql password=hunter2",
                "host=a password='hunter2",
                "host=a port=hunter2",
                "host=a,b,c port=1,2 password=hunter2",
                "postgresql://ann:hunter2/x@db",
                "postgresql://ann:hunter2%zz@db",
                "postgresql://ann:hunter2@db?sslmode=require")) {
            assertThatIllegalArgumentException()
                    .as(text)
                    .isThrownBy(() -> PostgresTarget.parse(text))
                    .withMessageNotContaining("hunter2");
        }
    }
}
