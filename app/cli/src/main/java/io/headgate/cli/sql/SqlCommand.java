package io.headgate.cli.sql;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.cli.AdminOptions;
import io.headgate.cli.AdminToken;
import io.headgate.cli.CommandError;
import io.headgate.cli.DurationConverter;
import io.headgate.cli.StoreTlsOptions;
import io.headgate.component.config.SecretFile;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.SqlConfig;
import io.headgate.member.StoreEndpoint;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code headgate sql}: a SQL shell for machines without psql. */
@Command(
        name = "sql",
        description = {
            "Run SQL statements on a node. Reads them from -c, standard input or an interactive prompt; each ends with"
                    + " a semicolon.",
            "psql and other PostgreSQL clients can connect to the same address."
        },
        mixinStandardHelpOptions = true)
public final class SqlCommand implements Callable<Integer> {
    private static final String DEFAULT_ENDPOINT = "127.0.0.1:5432";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--endpoints",
            paramLabel = "HOST:PORT",
            split = ",",
            converter = StoreEndpoint.Converter.class,
            description = "SQL addresses of nodes, tried in order (default: 127.0.0.1:5432).")
    private @Nullable List<StoreEndpoint> endpoints;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Take the address from sql.bind of this configuration file.")
    private @Nullable Path config;

    @Option(
            names = {"-u", "--user"},
            paramLabel = "NAME",
            description = "A name from admin.tokens, or the certificate's common name (default: the OS user).")
    private String user = System.getProperty("user.name", "headgate");

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "File with the user's token (default: the token in $HEADGATE_TOKEN).")
    private @Nullable Path tokenFile;

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description =
                    "Use TLS and verify the node's certificate with this CA; 'system' uses the system trust store."
                            + " Plain text is allowed only on loopback.")
    private @Nullable Path authority;

    @Option(names = "--cert", paramLabel = "FILE", description = "Client certificate to present to the node.")
    private @Nullable Path certificate;

    @Option(names = "--key", paramLabel = "FILE", description = StoreTlsOptions.KEY)
    private @Nullable Path key;

    @Option(
            names = {"-c", "--command"},
            paramLabel = "STATEMENT",
            description = "Run this statement and exit. Can be repeated.")
    private @Nullable List<String> commands;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "table, json or csv (default: table).")
    private SqlOutput output = SqlOutput.TABLE;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Connection timeout; a plain number means seconds (default: 10s).")
    private Duration timeout = Duration.ofSeconds(10);

    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        List<StoreEndpoint> asked = asked();
        try (Connection connection = connect(asked)) {
            var client = new SqlClient(connection, output, out, err);
            List<String> given = commands;
            if (given == null && isTyped()) {
                Path folder = SecretFile.defaultDirectory(System.getenv(), System.getProperty("user.home", ""));
                Files.createDirectories(folder);
                new SqlConsole(connection, client, folder.resolve("sql-history")).run();
                return CommandLine.ExitCode.OK;
            }
            String text = given == null
                    ? new String(System.in.readAllBytes(), StandardCharsets.UTF_8)
                    : String.join(";\n", given);
            for (String statement : SqlStatementSplitter.all(text)) {
                if (!client.run(statement)) {
                    return CommandLine.ExitCode.SOFTWARE;
                }
            }
            return CommandLine.ExitCode.OK;
        } catch (SQLException e) {
            return CommandError.say(
                    spec,
                    asked.stream().map(StoreEndpoint::toString).collect(Collectors.joining(", ")) + ": "
                            + ErrorText.of(e).replaceFirst("^FATAL: ", ""));
        }
    }

    /** Whether a person types the statements. */
    private static boolean isTyped() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    }

    private List<StoreEndpoint> asked() {
        List<StoreEndpoint> given = endpoints;
        Path file = config;
        if (given != null && file != null) {
            throw new ParameterException(spec.commandLine(), "--endpoints and --config cannot be used together");
        }
        if (given != null) {
            return given;
        }
        String address = DEFAULT_ENDPOINT;
        if (file != null) {
            Configuration configuration = AdminOptions.read(spec, file);
            SqlConfig there = configuration.sql();
            if (there == null) {
                throw new ParameterException(
                        spec.commandLine(), file + ": sql.bind is not set. Set it, or use --endpoints.");
            }
            address = AddressText.of(there.bind());
        }
        return List.of(StoreEndpoint.parse(address).orElseThrow());
    }

    private Connection connect(List<StoreEndpoint> asked) throws SQLException, IOException {
        var properties = new Properties();
        properties.setProperty("user", user);
        String token = AdminToken.read(tokenFile);
        if (token != null) {
            properties.setProperty("password", token);
        }
        properties.setProperty("ApplicationName", "headgate sql");
        properties.setProperty("loginTimeout", Long.toString(Math.max(1, timeout.toSeconds())));
        // Statements go as they were written, so that places in them are right.
        properties.setProperty("preferQueryMode", "simple");
        boolean isTls =
                authority != null || certificate != null || !asked.stream().allMatch(StoreEndpoint::isOnLoopback);
        properties.setProperty("sslmode", isTls ? "verify-full" : "disable");
        properties.setProperty("sslfactory", SqlSocketFactory.class.getName());
        set(properties, SqlSocketFactory.AUTHORITY, authority);
        set(properties, SqlSocketFactory.CERTIFICATE, certificate);
        set(properties, SqlSocketFactory.KEY, key);
        String hosts = asked.stream().map(StoreEndpoint::toString).collect(Collectors.joining(","));
        return Objects.requireNonNull(new Driver().connect("jdbc:postgresql://" + hosts + "/headgate", properties));
    }

    private static void set(Properties properties, String name, @Nullable Path value) {
        if (value != null) {
            properties.setProperty(name, value.toString());
        }
    }
}
