package io.headgate.cli.cluster;

import io.headgate.base.Json;
import io.headgate.cli.ContextCommand;
import io.headgate.cli.StoreContexts;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.member.StoreConnectionSettings;
import io.headgate.member.enrolment.MachineCredentials;
import java.io.IOException;

/** Adds the context through which the user's commands reach a cluster with an enrolled client's credentials. */
final class ContextInstaller {
    private final String context;

    ContextInstaller(String context) {
        this.context = context;
    }

    /** Returns the credentials of the user's context, or throws if a context of that name has others. */
    MachineCredentials credentials() throws IOException {
        if (!TextRule.NAME.accepts(context)) {
            throw new IllegalArgumentException(
                    "--context: " + context + " (expected: " + TextRule.NAME.expected() + ")");
        }
        StoreContexts contexts = ContextCommand.own();
        var credentials = new MachineCredentials(contexts.file()
                .toAbsolutePath()
                .normalize()
                .resolveSibling("credentials")
                .resolve(context));
        StoreConnectionSettings existing = contexts.stores().get(context);
        if (existing != null && !credentials.equals(existing.credentials())) {
            throw new IOException(
                    contexts.file() + " already has the context " + context + ". Choose another --context.");
        }
        return credentials;
    }

    @Override
    public String toString() {
        StoreContexts contexts = ContextCommand.own();
        return "the context " + context + " in " + contexts.file()
                + (context.equals(contexts.current()) ? "" : " (select it with headgate context use " + context + ")");
    }

    void add(MachineCredentials credentials) throws IOException {
        ContextCommand.own()
                .add(
                        context,
                        "{ ca: " + Json.quoted(credentials.authorities().toString())
                                + ", cert: "
                                + Json.quoted(credentials.certificate().toString())
                                + ", key: " + Json.quoted(credentials.key().toString()) + " }");
    }
}
