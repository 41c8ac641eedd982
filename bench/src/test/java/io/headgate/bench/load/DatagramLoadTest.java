package io.headgate.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.bench.dns.DnsDataset;
import io.headgate.bench.dns.DnsQueryWorkload;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.proxy.UdpEchoLoad;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class DatagramLoadTest {
    private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    @Test
    void everyDatagramThatComesBackUnchangedCompletes() throws IOException {
        int port = BenchPorts.free(1).getFirst();
        try (var load = DatagramLoad.open(
                port,
                new UdpEchoLoad.Payload(),
                new LoadPacing.Closed(),
                /* clients= */ 3,
                /* window= */ 7,
                /* seed= */ 1)) {
            load.echo(port);
            var result = afterATurn(load);
            assertThat(result.errors()).isZero();
            assertThat(result.completed()).isPositive();
        }
    }

    @Test
    void turnsAddUpAndWhatIsLostCountsOnce() throws IOException {
        int port = BenchPorts.free(1).getFirst();
        try (var silent = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                var answered = open(port);
                var unanswered = open(silent.getLocalPort())) {
            answered.echo(port);
            long first = afterATurn(answered).completed();
            assertThat(afterATurn(answered).completed()).isGreaterThan(first);
            assertThat(answered.hasErrors()).isFalse();

            unanswered.go(SHORT_NANOS);
            assertThat(unanswered.hasErrors()).isTrue();
            assertThat(afterATurn(unanswered).errors()).isEqualTo(7);
        }
    }

    private static LoadResult afterATurn(DatagramLoad load) throws IOException {
        load.go(SHORT_NANOS);
        return load.result();
    }

    private static DatagramLoad open(int port) throws IOException {
        return DatagramLoad.open(
                port,
                new UdpEchoLoad.Payload(),
                new LoadPacing.Closed(),
                /* clients= */ 1,
                /* window= */ 7,
                /* seed= */ 1);
    }

    @Test
    void twoLoadsTakeTurnsInBeingTheBackend() throws IOException {
        int port = BenchPorts.free(1).getFirst();
        try (var one = open(port);
                var other = open(port)) {
            for (var load : List.of(one, other, one)) {
                load.echo(port);
                assertThat(afterATurn(load).errors()).isZero();
            }
        }
    }

    @Test
    void whatIsNotAnsweredIsAnError() throws IOException {
        try (var silent = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                var load = open(silent.getLocalPort())) {
            var result = afterATurn(load);
            assertThat(result.completed()).isZero();
            assertThat(result.errors()).isEqualTo(7);
        }
    }

    @Test
    void anAnswerWithOtherContentIsAnError() throws IOException {
        int port = BenchPorts.free(1).getFirst();
        var questions = new DnsQueryWorkload(new DnsDataset.Names(10), /* subnet= */ false);
        try (var load = DatagramLoad.open(
                port, questions, new LoadPacing.Fixed(1_000), /* clients= */ 1, /* window= */ 1, /* seed= */ 1)) {
            load.echo(port);
            var result = afterATurn(load);
            assertThat(result.completed()).isZero();
            assertThat(result.errors()).isPositive();
        }
    }
}
