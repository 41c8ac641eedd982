package io.headgate.certificates.acme;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.certificates.ca.DnsPublisher;
import io.headgate.certificates.model.Challenge;
import io.headgate.configuration.model.IssuerConfig.Dns;
import io.headgate.subprocess.ProcessFamily;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Publishes DNS-01 records by running a program, without a shell, with {@code present|cleanup FQDN VALUE} appended. The
 * arguments are those of lego's {@code exec} provider, so its scripts work. With a provider, they are those of
 * lexicon. Immutable.
 */
public final class CommandDnsPublisher implements DnsPublisher {
    /** The part of the output that is kept: its end, where programs report what is wrong. */
    private static final int MAX_OUTPUT_BYTES = 256;

    /** The output is polled, because a blocking read would last as long as any child process keeps the pipe open. */
    private static final long POLL_MILLIS = 10;

    private final Dns.Command config;

    public CommandDnsPublisher(Dns.Command config) {
        this.config = config;
    }

    @Override
    public void present(Challenge challenge) throws IOException {
        run("present", challenge);
    }

    @Override
    public void cleanUp(Challenge challenge) throws IOException {
        run("cleanup", challenge);
    }

    @Override
    public Duration propagationDelay() {
        return config.propagationDelay();
    }

    private void run(String action, Challenge challenge) throws IOException {
        String description = config.command().getFirst() + " " + action;
        long deadlineNanos = System.nanoTime() + config.timeout().toNanos();
        ProcessFamily family = start(action, challenge);
        Process process = family.process();
        try (InputStream from = process.getInputStream()) {
            byte[] output = new byte[0];
            boolean hasExited = false;
            while (!hasExited && deadlineNanos - System.nanoTime() > 0) {
                hasExited = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
                output = endOf(output, from.readNBytes(from.available()));
            }
            if (!hasExited) {
                throw failure(
                        description + " timed out after " + config.timeout().toSeconds() + "s", output);
            }
            if (process.exitValue() != 0) {
                throw failure(description + " exited with code " + process.exitValue(), output);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(description + " was interrupted");
        } finally {
            family.killIfUnfinished();
        }
    }

    private ProcessFamily start(String action, Challenge challenge) throws IOException {
        List<String> words = new ArrayList<>(config.command());
        words.addAll(arguments(action, ChallengeResponses.dnsName(challenge), ChallengeResponses.dnsValue(challenge)));
        var builder = new ProcessBuilder(words)
                .directory(config.directory().toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true);
        // The node's own variables may hold credentials.
        builder.environment().keySet().retainAll(List.of("PATH"));
        return ProcessFamily.startCommand(builder);
    }

    private List<String> arguments(String action, String name, String value) {
        String provider = config.provider();
        if (provider == null) {
            return List.of(action, name, value);
        }
        // Lexicon derives the zone from the record's name. The value may start with a hyphen, so it follows "=".
        String verb = action.equals("present") ? "create" : "delete";
        return List.of(provider, verb, name, "TXT", "--name=" + name, "--content=" + value);
    }

    private static byte[] endOf(byte[] earlier, byte[] more) {
        byte[] all = Arrays.copyOf(earlier, earlier.length + more.length);
        System.arraycopy(more, 0, all, earlier.length, more.length);
        return Arrays.copyOfRange(all, Math.max(0, all.length - MAX_OUTPUT_BYTES), all.length);
    }

    private static IOException failure(String message, byte[] output) {
        String text = new String(output, UTF_8).strip();
        String lastLine = QuotedText.of(text.substring(text.lastIndexOf('\n') + 1));
        return new IOException(lastLine.isEmpty() ? message : message + ": " + lastLine);
    }
}
