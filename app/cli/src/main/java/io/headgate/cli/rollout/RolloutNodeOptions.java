package io.headgate.cli.rollout;

import io.headgate.admin.AdminServer;
import io.headgate.base.Attempt;
import io.headgate.base.Json;
import io.headgate.cli.AdminClient;
import io.headgate.cli.AdminOptions;
import io.headgate.cli.StoreClientOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that direct {@code headgate rollout} to a node's admin endpoint instead of the store. */
final class RolloutNodeOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--admin",
            paramLabel = "HOST:PORT",
            description = "Use this admin endpoint instead of the store, as a standalone node requires.")
    private @Nullable String admin;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "File with the token for --admin (default: the value of $HEADGATE_TOKEN).")
    private @Nullable Path tokenFile;

    /** The requests of a command. */
    @FunctionalInterface
    interface Work {
        /** Returns the exit code. */
        int with(Session node) throws IOException, InterruptedException;
    }

    /** A response with an error status. */
    private static final class RejectedRequestException extends IOException {
        private static final long serialVersionUID = 1;

        RejectedRequestException(String message) {
            super(message);
        }
    }

    /** Sends requests to the node. */
    record Session(AdminClient client) {
        /** Returns the response, or nothing if its status is 404. */
        <T> Optional<T> find(String path, Class<T> type) throws IOException {
            AdminClient.Reply reply = client.get(path);
            return reply.status() == 404 ? Optional.empty() : Optional.of(parse(reply, type));
        }

        /** Like {@link #find}, but also returns nothing if the node does not use the route's feature. */
        <T> Optional<T> findIfUsed(String path, Class<T> type) throws IOException {
            AdminClient.Reply reply = client.get(path);
            return reply.status() == 404 || reply.status() == 409 ? Optional.empty() : Optional.of(parse(reply, type));
        }

        <T> T post(String path, Class<T> type) throws IOException {
            return parse(client.post(path), type);
        }

        private static <T> T parse(AdminClient.Reply reply, Class<T> type) throws IOException {
            if (reply.status() != 200) {
                String error = reply.told(
                        AdminServer.Refusal.class, refusal -> refusal.error().strip());
                throw new RejectedRequestException(
                        reply.status() == 401 || reply.status() == 403
                                ? error + ". Create a token with headgate token NAME --role admin, add it to"
                                        + " admin.tokens, and pass --token-file."
                                : error);
            }
            if (reply.hasNoFieldOf(type)) {
                throw new IOException("the response is not from a Headgate node: it has other fields");
            }
            return switch (Attempt.at(() -> Json.read(reply.body(), type))) {
                case Attempt.Made<T>(var value) -> value;
                case Attempt.Failed<T>(var why) ->
                    throw new IOException("the response is not from a Headgate node: " + why);
            };
        }
    }

    /** Returns whether the command is for a node. */
    boolean isGiven() {
        if (admin == null && tokenFile != null) {
            throw new ParameterException(spec.commandLine(), "--token-file requires --admin");
        }
        for (String option :
                new String[] {"--endpoints", "--context", "--cert", "--key", "--user", "--password-file"}) {
            if (admin != null && spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new ParameterException(spec.commandLine(), "--admin and " + option + " cannot be used together");
            }
        }
        return admin != null;
    }

    /** Runs the work with the CA and the timeout of {@code options}, prints any failure, and returns the exit code. */
    int run(StoreClientOptions options, Work work) throws InterruptedException {
        AdminClient client = AdminOptions.of(Objects.requireNonNull(admin), options.authority(), tokenFile)
                .client(spec)
                .withTimeout(Collections.min(List.of(options.timeout(), Duration.ofDays(1))));
        try {
            return work.with(new Session(client));
        } catch (RejectedRequestException e) {
            return options.failed(String.valueOf(e.getMessage()).split("\n", -1));
        } catch (IOException e) {
            return options.failed(client.describe(e));
        }
    }
}
