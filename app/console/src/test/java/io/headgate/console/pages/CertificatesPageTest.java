package io.headgate.console.pages;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.admin.AdminServer.Answer;
import io.headgate.console.data.DataRow;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CertificatesPageTest {
    @Test
    void theAdviceFollowsEvenALongErrorInFull() throws IOException {
        String advice =
                "Create an A record that leads to this fleet. ".repeat(5).strip();
        DataRow order = DataRow.of(
                Answer.json(200, Map.of("state", "failed", "last_error", "x".repeat(2_000), "advice", advice)));

        assertThat(CertificatesPage.managedState(order).note()).endsWith(advice);
    }
}
