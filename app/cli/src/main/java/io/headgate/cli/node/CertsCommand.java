package io.headgate.cli.node;

import io.headgate.base.ErrorText;
import io.headgate.cli.CommandError;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate certs}: manages automatic certificates, and generates a CA for nodes and store members. */
@Command(
        name = "certs",
        description = "Manage automatic certificates, or create a private CA for mTLS between nodes and store members.",
        subcommands = {
            ManagedCertsCommands.ListCertificates.class,
            ManagedCertsCommands.RenewCertificate.class,
            ManagedCertsCommands.RevokeCertificate.class,
            ManagedCertsCommands.PrintRoot.class,
            SealingKeyCommand.class,
            CertsCommand.Init.class,
            CertsCommand.Issue.class
        },
        mixinStandardHelpOptions = true)
public final class CertsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        throw new CommandLine.ParameterException(
                spec.commandLine(),
                "missing subcommand (expected: list, renew, revoke, root, sealing-key, init or issue)");
    }

    /** {@code certs init}. */
    @Command(
            name = "init",
            description = "Create a CA. Copy ca.pem to every node; keep authority.p12, the CA's key, private.",
            mixinStandardHelpOptions = true)
    static final class Init implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Parameters(index = "0", paramLabel = "DIR", description = "Directory for the CA's files.")
        private Path folder = Path.of("");

        @Override
        public Integer call() {
            return ended(spec, folder.resolve("ca.pem").toString(), () -> new PrivateCa(folder).create());
        }
    }

    /** {@code certs issue}. */
    @Command(
            name = "issue",
            description = "Issue a certificate, and write NAME.pem and NAME.key to the CA's directory.",
            mixinStandardHelpOptions = true)
    static final class Issue implements Callable<Integer> {
        private static final int MAX_DAYS = 3650;

        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Parameters(index = "0", paramLabel = "DIR", description = "The CA's directory, created by certs init.")
        private Path folder = Path.of("");

        @Parameters(index = "1", paramLabel = "NAME", description = "Name of the node or member, such as edge-1.")
        private String name = "";

        @Parameters(
                index = "2..*",
                arity = "1..*",
                paramLabel = "HOST",
                description = "DNS names and IP addresses that the certificate is valid for.")
        private List<String> hosts = List.of();

        @Option(names = "--days", paramLabel = "N", description = "Validity in days (default: 365).")
        private int days = 365;

        @Override
        public Integer call() {
            if (days < 1 || days > MAX_DAYS) {
                throw new CommandLine.ParameterException(
                        spec.commandLine(), "--days: " + days + " (expected: 1.." + MAX_DAYS + ")");
            }
            String written = folder.resolve(name + ".pem") + ", " + folder.resolve(name + ".key");
            return ended(spec, written, () -> new PrivateCa(folder).issue(name, hosts, days));
        }
    }

    @FunctionalInterface
    private interface Work {
        void run() throws IOException, GeneralSecurityException;
    }

    private static int ended(CommandSpec spec, String written, Work work) {
        try {
            work.run();
            spec.commandLine().getOut().println(written);
            spec.commandLine().getOut().flush();
            return CommandLine.ExitCode.OK;
        } catch (IOException | GeneralSecurityException e) {
            return CommandError.say(spec, ErrorText.of(e));
        }
    }
}
