package io.headgate.cli.dnssec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.cli.AdminOptions;
import io.headgate.cli.CommandError;
import io.headgate.cli.OutputOption;
import io.headgate.node.dnssec.DnssecApi;
import io.headgate.node.dnssec.DnssecApi.KeyFileText;
import io.headgate.node.dnssec.DnssecApi.KeyUpload;
import io.headgate.telemetry.RowCells;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate dnssec}. */
@Command(
        name = "dnssec",
        description = "Show the DS records of signed zones, and roll, import or retire their keys.",
        subcommands = {
            DnssecCommand.ShowKeys.class,
            DnssecCommand.RollKeys.class,
            DnssecCommand.ImportKeys.class,
            DnssecCommand.UnsignZone.class,
            DnssecCommand.SignZone.class,
            DnssecCommand.ConfirmAnchors.class,
            DnssecCommand.ForgetKeyNode.class
        },
        mixinStandardHelpOptions = true)
public final class DnssecCommand {

    /** The options and the output of all subcommands. */
    abstract static class DnssecSubcommand implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Mixin
        private AdminOptions node = new AdminOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        /** Returns the text to print. */
        abstract String run(DnssecClient client) throws IOException;

        final String format(Object json, Supplier<String> text) {
            return switch (output.format()) {
                case JSON -> new String(Json.page(json), UTF_8).stripTrailing() + "\n";
                case TABLE -> text.get();
            };
        }

        @Override
        public final Integer call() {
            try {
                spec.commandLine().getOut().print(run(new DnssecClient(node.client(spec))));
                spec.commandLine().getOut().flush();
                return CommandLine.ExitCode.OK;
            } catch (IOException e) {
                return CommandError.say(spec, e);
            }
        }
    }

    /** A subcommand that changes one zone, and prints its new status. */
    abstract static class ZoneKeyChange extends DnssecSubcommand {
        @Parameters(index = "0", paramLabel = "ZONE", description = "Name of the zone, such as example.com.")
        private String zone = "";

        abstract RowCells change(DnssecClient client, String name) throws IOException;

        @Override
        final String run(DnssecClient client) throws IOException {
            RowCells row = change(client, zone);
            return format(row.json(), () -> SignedZoneText.details(row));
        }
    }

    @Command(
            name = "status",
            description = "List the signed zones, or print one zone's DS record and the next step.",
            mixinStandardHelpOptions = true)
    static final class ShowKeys extends DnssecSubcommand {
        @Parameters(paramLabel = "ZONE", arity = "0..1", description = "Show the keys and DS record of this zone.")
        private @Nullable String zone;

        @Override
        String run(DnssecClient client) throws IOException {
            List<RowCells> rows = client.list(zone);
            return format(rows.stream().map(RowCells::json).toList(), () -> {
                if (rows.isEmpty()) {
                    return "no signed zones\n";
                }
                return zone == null ? SignedZoneText.table(rows) : SignedZoneText.details(rows.getFirst());
            });
        }
    }

    @Command(name = "roll", description = "Start a rollover to a new key now.", mixinStandardHelpOptions = true)
    static final class RollKeys extends ZoneKeyChange {
        @Override
        RowCells change(DnssecClient client, String name) throws IOException {
            return client.post(DnssecApi.ROLL, name);
        }
    }

    @Command(
            name = "import",
            description = "Import the keys of a zone's previous provider, so that it moves in without going insecure.",
            mixinStandardHelpOptions = true)
    static final class ImportKeys extends ZoneKeyChange {
        /** Far more than the largest RSA key, or a response with many. */
        private static final int MAX_FILE_BYTES = 64 << 10;

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "FILE",
                description = "DNSKEY records, and private keys in BIND's or PEM format.")
        private List<Path> files = List.of();

        @Override
        RowCells change(DnssecClient client, String name) throws IOException {
            List<KeyFileText> texts = new ArrayList<>();
            for (Path file : files) {
                texts.add(new KeyFileText(file.toString(), read(file)));
            }
            return client.importKeys(name, new KeyUpload(texts));
        }

        private static String read(Path file) throws IOException {
            byte[] content;
            try (InputStream in = Files.newInputStream(file)) {
                content = in.readNBytes(MAX_FILE_BYTES + 1);
            } catch (IOException e) {
                throw new IOException("cannot read " + file + ": " + ErrorText.of(file, e), e);
            }
            if (content.length > MAX_FILE_BYTES) {
                throw new IOException(file + " is too large for a key file (expected: at most 64 KiB)");
            }
            return new String(content, UTF_8);
        }
    }

    @Command(
            name = "unsign",
            description = "Ask the parent to remove the DS record, and stop signing once that has expired. Remove"
                    + " dnssec from the zone's configuration first.",
            mixinStandardHelpOptions = true)
    static final class UnsignZone extends ZoneKeyChange {
        @Override
        RowCells change(DnssecClient client, String name) throws IOException {
            return client.post(DnssecApi.UNSIGN, name);
        }
    }

    @Command(
            name = "sign",
            description = "Cancel unsigning, or sign a zone again that was unsigned on request.",
            mixinStandardHelpOptions = true)
    static final class SignZone extends ZoneKeyChange {
        @Override
        RowCells change(DnssecClient client, String name) throws IOException {
            return client.post(DnssecApi.SIGN, name);
        }
    }

    @Command(
            name = "confirm",
            description = "Confirm that resolvers trust the new key, which ends a rollover of a zone without a DS"
                    + " record.",
            mixinStandardHelpOptions = true)
    static final class ConfirmAnchors extends ZoneKeyChange {
        @Override
        RowCells change(DnssecClient client, String name) throws IOException {
            return client.post(DnssecApi.CONFIRM, name);
        }
    }

    @Command(
            name = "forget-node",
            description = "Stop waiting for a node that has left with older keys. It must not answer queries any more.",
            mixinStandardHelpOptions = true)
    static final class ForgetKeyNode extends ZoneKeyChange {
        @Parameters(index = "1", paramLabel = "NODE", description = "Name of the node.")
        private String nodeName = "";

        @Override
        RowCells change(DnssecClient client, String name) throws IOException {
            return client.forgetNode(name, nodeName);
        }
    }
}
