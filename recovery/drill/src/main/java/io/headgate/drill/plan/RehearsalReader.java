package io.headgate.drill.plan;

import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.Value;
import io.headgate.configuration.yaml.Value.Named;
import io.headgate.sandbox.model.Application;
import io.headgate.sandbox.model.Network;
import io.headgate.sandbox.model.ReadyCheck;
import io.headgate.sandbox.model.SinkAnswer;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads what only a rehearsal needs: applications, sites, and what others would answer.
 *
 * @param folder where names of files are taken from
 */
record RehearsalReader(Path folder) {
    private static final IntRange STATUS = new IntRange(200, 599);

    @Nullable
    Application application(Named entry) {
        return entry.value().object(section -> {
            List<String> command = section.require("command", Text::command);
            Path its = section.read("folder", folder, value -> Text.path(value, folder));
            SequencedMap<String, String> environment =
                    Text.map(section.find("environment"), variable -> Text.scalar(variable.value()));
            String user = section.read("user", "", Text::any);
            ReadyCheck ready = section.read("ready", new ReadyCheck.Runs(), RehearsalReader::ready);
            Duration patience = section.duration("patience", Duration.ofMinutes(1), Text.TIME);
            return command == null
                    ? null
                    : Text.made(
                            entry.value(),
                            () -> new Application(entry.name(), command, its, environment, user, ready, patience));
        });
    }

    /** A URL that answers, or a command that succeeds. */
    private static @Nullable ReadyCheck ready(Value value) {
        if (!value.isScalar()) {
            List<String> command = Text.command(value);
            return command == null ? null : new ReadyCheck.Succeeds(command);
        }
        String url = Text.any(value);
        return url == null ? null : Text.made(value, () -> new ReadyCheck.Answers(URI.create(url)));
    }

    static @Nullable SitePlan site(Named entry) {
        return entry.value().object(section -> {
            List<Network> networks = section.list("networks", RehearsalReader::network);
            SequencedMap<String, List<InetAddress>> names = Text.map(
                    section.find("names"),
                    name -> Text.some(name.value()).stream()
                            .map(RehearsalReader::address)
                            .filter(Objects::nonNull)
                            .toList());
            return new SitePlan(
                    networks, names, Text.map(section.find("variables"), variable -> Text.scalar(variable.value())));
        });
    }

    private static @Nullable Network network(Value value) {
        String text = Text.any(value);
        return text == null ? null : Text.made(value, () -> Network.parse(text));
    }

    private static @Nullable InetAddress address(Value value) {
        String text = Text.any(value);
        try {
            return text == null ? null : InetAddress.ofLiteral(text);
        } catch (IllegalArgumentException _) {
            return value.wrong("an address such as 10.1.0.5");
        }
    }

    static @Nullable SinkAnswer answer(Value value) {
        return value.object(section -> {
            String host = section.read("host", "*", Text::any);
            String path = section.read("path", "/", Text::any);
            int status = section.integer("status", 200, STATUS);
            String type = section.read("content-type", "application/json", Text::any);
            String body = section.read("body", "", Text::any);
            return Text.made(value, () -> new SinkAnswer(host, path, status, type, body));
        });
    }
}
