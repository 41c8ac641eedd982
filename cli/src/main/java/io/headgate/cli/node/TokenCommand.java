package io.headgate.cli.node;

import io.headgate.configuration.model.AdminConfig;
import io.headgate.configuration.model.AdminRole;
import io.headgate.configuration.yaml.TextRule;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate token}: generates a token for the admin endpoint. */
@Command(
        name = "token",
        description =
                "Draw a token for the admin endpoint, and print it with the line by which a configuration knows it. It is"
                        + " kept nowhere.",
        mixinStandardHelpOptions = true)
public final class TokenCommand implements Callable<Integer> {
    private static final int BYTES = 32;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "NAME", description = "Who it is for, as the history will call them.")
    private String name = "";

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description =
                    "read: look; operate: also drain sites; admin: also change the configuration; read unless given.")
    private AdminRole role = AdminRole.READ;

    @Override
    public Integer call() {
        if (!TextRule.NAME.accepts(name)) {
            throw new ParameterException(
                    spec.commandLine(), "NAME: " + name + " (expected: " + TextRule.NAME.expected() + ")");
        }
        var bytes = new byte[BYTES];
        new SecureRandom().nextBytes(bytes);
        String token = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
        spec.commandLine().getOut().println(token);
        spec.commandLine().getOut().flush();
        spec.commandLine()
                .getErr()
                .println("admin.tokens of the configuration:\n  " + name + ": { role: " + role.word() + ", sha256: "
                        + AdminConfig.Token.hash(token) + " }");
        spec.commandLine().getErr().flush();
        return CommandLine.ExitCode.OK;
    }
}
