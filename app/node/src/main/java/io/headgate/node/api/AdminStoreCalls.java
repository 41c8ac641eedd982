package io.headgate.node.api;

import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.admin.AdminServer.Request;
import io.headgate.base.ErrorText;
import io.headgate.component.NodeContext;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.fleet.store.UnparsableRecordException;
import io.headgate.store.AbortedException;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs admin requests against the store, each on its own connection, and maps failures to statuses. Thread-safe. */
final class AdminStoreCalls {
    /** How long the store may take for one response. */
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Null if the node's configuration is a file. */
    private final @Nullable StoreAddress address;

    private final String node;
    private final String outcomePath;

    /** The work of one request. It returns an {@link Answer}, or the JSON body of a 200 response. */
    @FunctionalInterface
    interface Work {
        Object with(Store store) throws InterruptedException;
    }

    /** @param outcomePath the route that shows whether a change with an unknown outcome was made */
    AdminStoreCalls(NodeContext context, String outcomePath) {
        address = context.store();
        node = context.name();
        this.outcomePath = outcomePath;
    }

    /** Returns the author of a request's change, as {@code TOKEN@NODE}. */
    String author(Request request) {
        return request.by() + "@" + node;
    }

    Answer run(Work work) throws InterruptedException {
        if (address == null) {
            throw new Refused(
                    409,
                    "this node reads its configuration from a file",
                    List.of("a node that uses a shared configuration"));
        }
        try (Store store = address.connect(TIMEOUT)) {
            Object result = work.with(store);
            return result instanceof Answer answer ? answer : Answer.json(200, result);
        } catch (ConfigRejectedException refused) {
            throw new Refused(409, String.join("\n", refused.reasons()), List.of());
        } catch (UnparsableRecordException damaged) {
            throw new Refused(500, String.valueOf(damaged.getMessage()), List.of());
        } catch (Unavailable unavailable) {
            String advice = " (the change may have been applied; check " + outcomePath + ")";
            throw new Refused(503, unavailable.getMessage() + (unavailable.definite() ? "" : advice), List.of());
        } catch (AbortedException | RefusedException | IOException failed) {
            throw new Refused(503, ErrorText.of(failed), List.of());
        }
    }
}
