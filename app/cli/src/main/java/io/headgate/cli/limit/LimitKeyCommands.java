package io.headgate.cli.limit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.ErrorText;
import io.headgate.cli.DurationConverter;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.ratelimit.control.LimitResults;
import io.headgate.ratelimit.control.LimitResults.Change;
import io.headgate.ratelimit.node.LimitApi;
import io.headgate.ratelimit.quota.QuotaAdmin.PeriodChoice;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The subcommands of {@code headgate limit} that act on single keys, on all nodes. */
final class LimitKeyCommands {
    /** More than the head of a request can hold. */
    private static final int MAX_KEY_BYTES = 1 << 20;

    /** Java substitutes this for bytes that are invalid in the encoding of the locale. */
    private static final char REPLACEMENT_CHARACTER = 0xFFFD;

    private LimitKeyCommands() {}

    /** A command that takes a limit and one of its keys. */
    abstract static class KeyCommand implements Callable<Integer> {
        @Spec
        CommandSpec spec = CommandSpec.create();

        @Mixin
        private LimitClient client = new LimitClient();

        @Parameters(
                index = "1..*",
                paramLabel = "KEY",
                description = "A value for each part of the limit's key, or - to read them from standard input, one per"
                        + " line. Put -- before a value that begins with a hyphen.")
        private List<String> key = List.of();

        /** Sends the key and prints the response. Returns the exit code. */
        final <T> int post(String route, String moreQuery, Class<T> type, Function<T, String> text) {
            return client.post(client.path(route) + moreQuery, values(), type, text);
        }

        private List<String> values() {
            if (key.equals(List.of("-"))) {
                return readValues();
            }
            if (key.stream().anyMatch(value -> value.indexOf(REPLACEMENT_CHARACTER) >= 0)) {
                throw new ParameterException(
                        spec.commandLine(),
                        "the key has characters that the locale cannot decode. Use a UTF-8 locale, or pass the key on"
                                + " standard input with -.");
            }
            return key;
        }

        private List<String> readValues() {
            try {
                byte[] input = System.in.readNBytes(MAX_KEY_BYTES + 1);
                if (input.length == 0 || input.length > MAX_KEY_BYTES) {
                    throw new ParameterException(
                            spec.commandLine(),
                            "standard input is empty or too long (expected: one line for each part of the key)");
                }
                return new String(input, UTF_8).lines().toList();
            } catch (IOException e) {
                throw new ParameterException(spec.commandLine(), "cannot read standard input: " + ErrorText.of(e), e);
            }
        }
    }

    /** {@code headgate limit usage}. */
    @Command(
            name = "usage",
            description = "Show a key's count in a quota, or its tokens and bans in a rate limit.",
            mixinStandardHelpOptions = true)
    static final class ShowUsage extends KeyCommand {
        @Option(
                names = "--period",
                paramLabel = "PERIOD",
                description = "Period of a quota: current or previous (default: current).")
        private PeriodChoice period = PeriodChoice.CURRENT;

        @Override
        public Integer call() {
            // Nodes of earlier releases do not know the parameter.
            String query = period == PeriodChoice.CURRENT ? "" : "&period=" + period.word();
            return post(LimitApi.USAGE, query, LimitResults.Usage.class, LimitKeyText::usage);
        }
    }

    /** {@code headgate limit reset}. */
    @Command(
            name = "reset",
            description = "Set a key's count in a quota to 0, or fill its token buckets on all nodes.",
            mixinStandardHelpOptions = true)
    static final class Reset extends KeyCommand {
        @Override
        public Integer call() {
            return post(LimitApi.RESET, "", Change.class, LimitKeyText::reset);
        }
    }

    /** {@code headgate limit ban}. */
    @Command(
            name = "ban",
            description = {
                "Reject all requests of a rate limit's key for some time, on all nodes.",
                "KEY may also be a fingerprint from headgate limit top."
            },
            mixinStandardHelpOptions = true)
    static final class BanKey extends KeyCommand {
        @Option(
                names = "--for",
                paramLabel = "DURATION",
                required = true,
                converter = DurationConverter.class,
                description = "Duration of the ban, from 1s to 365d.")
        private Duration duration = Duration.ZERO;

        @Override
        public Integer call() {
            DurationConverter.check(spec, "--for", duration, LimitApi.BAN_DURATION);
            String text = DurationBounds.format(Duration.ofSeconds(duration.toSeconds()));
            return post(LimitApi.BAN, "&for=" + text, Change.class, change -> LimitKeyText.banned(change, text));
        }
    }

    /** {@code headgate limit unban}. */
    @Command(
            name = "unban",
            description = {
                "Lift the manual and automatic bans of a key, on all nodes.",
                "KEY may also be an id from headgate limit bans."
            },
            mixinStandardHelpOptions = true)
    static final class Unban extends KeyCommand {
        @Override
        public Integer call() {
            return post(LimitApi.UNBAN, "", Change.class, LimitKeyText::unbanned);
        }
    }

    /** {@code headgate limit bans}. */
    @Command(
            name = "bans",
            description = "List the manual and automatic bans of a rate limit, on all nodes.",
            mixinStandardHelpOptions = true)
    static final class ListBans implements Callable<Integer> {
        @Mixin
        private LimitClient client = new LimitClient();

        @Override
        public Integer call() {
            return client.get(client.path(LimitApi.BANS), LimitResults.Bans.class, LimitKeyText::bans);
        }
    }
}
