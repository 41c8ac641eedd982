package io.headgate.failover.postgres;

import static io.headgate.property.Generators.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConninfoTest {
    @HegelTest
    void anyValueSurvivesFormattingAndParsing(TestCase tc) {
        Conninfo conninfo =
                Conninfo.EMPTY.with("password", tc.draw(text(), "password")).with("user", "replicator");

        assertThat(Conninfo.parse(conninfo.text()).keywords()).isEqualTo(conninfo.keywords());
    }

    @Test
    void aNewAddressKeepsEveryOtherKeyword() {
        String original = "user=repl passfile='/var/lib/my pg/.pgpass' hostaddr=10.0.1.20 host=db-east port = 5433"
                + " sslmode=verify-ca sslcert=/etc/repl.crt application_name=west";

        assertThat(Conninfo.parse(original).to("db-west", 5432).text())
                .isEqualTo("user=repl passfile='/var/lib/my pg/.pgpass' host=db-west port=5432 sslmode=verify-ca"
                        + " sslcert=/etc/repl.crt application_name=west");
    }

    @Test
    void aUriKeepsItsParameters() {
        assertThat(Conninfo.parse("postgresql://repl:a%20b@[fd00::7]:5433?application_name=west")
                        .to("db", 1)
                        .text())
                .isEqualTo("user=repl password='a b' host=db port=1 application_name=west");
    }

    @Test
    void secretsAreNotOnACommandLine() {
        Conninfo conninfo = Conninfo.parse("user=repl password=one sslpassword=two");

        assertThat(conninfo.argument()).isEqualTo("user=repl").isEqualTo(conninfo.toString());
        assertThat(conninfo.environment()).isEqualTo(Map.of("PGPASSWORD", "one"));
    }
}
