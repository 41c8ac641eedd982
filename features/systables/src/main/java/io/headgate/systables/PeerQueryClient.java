package io.headgate.systables;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.secrets.FleetCipher;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.spi.SystemTable.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * Sends a system table query to all other nodes of a store, once each and concurrently. A node that has not started to
 * respond within a second counts as silent. Blocking; may be called from any thread except an event loop.
 */
public final class PeerQueryClient {
    /** All answers to one question, which are in memory: a hundred thousand endpoints are some thirty. */
    private static final long MOST_CHARACTERS = 64 << 20;

    private final String self;
    private final Supplier<List<NodeReport>> nodes;
    private final FleetCipher seal;
    private final PeerQueryTls tls;
    private final Duration patience;

    /**
     * Creates a client without connecting to any node.
     *
     * @param nodes supplies the nodes last read from the store, which may include this one
     */
    public PeerQueryClient(String self, Supplier<List<NodeReport>> nodes, FleetCipher seal, PeerQueryTls tls) {
        this(self, nodes, seal, tls, Duration.ofSeconds(1));
    }

    PeerQueryClient(
            String self, Supplier<List<NodeReport>> nodes, FleetCipher seal, PeerQueryTls tls, Duration patience) {
        this.self = self;
        this.nodes = nodes;
        this.seal = seal;
        this.tls = tls;
        this.patience = patience;
    }

    /** Returns a client that gives nodes this long to start responding. */
    public PeerQueryClient withTimeout(Duration timeout) {
        return new PeerQueryClient(self, nodes, seal, tls, timeout);
    }

    /** Asks for rows. Gives a reply for each node; those that were asked come last. */
    List<PeerQueryResult> ask(Request request, List<PeerQuery.Part> parts) {
        return ask(
                new PeerQuery(
                        UUID.randomUUID().toString(),
                        self,
                        parts,
                        request.user(),
                        request.mayReadAll(),
                        /* cancellation= */ null),
                _ -> true);
    }

    /**
     * Passes a client's wish on.
     *
     * @param which nodes, by their names, may run its statement
     * @return whether one of them was told
     */
    public boolean cancel(StatementCancellation wanted, Predicate<String> which) {
        var question = new PeerQuery(
                UUID.randomUUID().toString(), self, List.of(), /* user= */ "", /* mayReadAll= */ false, wanted);
        return ask(question, which).stream().anyMatch(PeerQueryResult.Answered.class::isInstance);
    }

    /**
     * Fetches a document from other nodes, and returns a result for each.
     *
     * @param name that of a {@link PeerDocument#source}
     * @param which selects the nodes by their names
     * @param timeout for all responses, from the first byte to the last
     */
    public List<PeerDocument> fetch(String name, String request, Predicate<String> which, Duration timeout)
            throws InterruptedException {
        var question = new PeerQuery(
                UUID.randomUUID().toString(),
                self,
                List.of(PeerDocument.part(name, request)),
                /* user= */ "",
                /* mayReadAll= */ false,
                /* cancellation= */ null);
        try {
            return new PeerQueryClient(self, nodes, seal, tls, timeout)
                    .ask(question, which, PeerQueryCall::awaitAll).stream()
                            .map(result -> PeerDocument.of(name, result))
                            .toList();
        } catch (SqlException failed) {
            if (Thread.interrupted()) {
                throw new InterruptedException(failed.getMessage());
            }
            return nodes.get().stream()
                    .map(NodeReport::node)
                    .filter(node -> !node.equals(self) && which.test(node))
                    .map(node -> new PeerDocument(node, /* text= */ null, failed.getMessage()))
                    .toList();
        }
    }

    /** The way to wait for one node. */
    @FunctionalInterface
    private interface Wait {
        PeerQueryResult of(PeerQueryCall call, long deadlineNanos) throws InterruptedException;
    }

    private List<PeerQueryResult> ask(PeerQuery question, Predicate<String> which) {
        return ask(question, which, PeerQueryCall::await);
    }

    private List<PeerQueryResult> ask(PeerQuery question, Predicate<String> which, Wait wait) {
        List<PeerQueryResult> replies = new ArrayList<>();
        List<PeerQueryCall> begun = new ArrayList<>();
        // Before the time begins that others have to answer.
        SSLContext context;
        try {
            context = tls.context();
        } catch (IOException e) {
            throw new SqlException(SqlState.CANNOT_CONNECT_NOW, "cannot query other nodes: " + ErrorText.of(e));
        }
        long deadlineNanos = System.nanoTime() + patience.toNanos();
        var room = new AtomicLong(MOST_CHARACTERS);
        for (NodeReport node : nodes.get()) {
            String address = node.answers();
            if (node.node().equals(self) || !which.test(node.node())) {
                continue;
            }
            if (address == null) {
                replies.add(new PeerQueryResult.Silent(
                        node.node(),
                        "the node advertises no address for queries. It needs node.gossip in its node file,"
                                + " TLS to the store, and a release that supports queries between nodes."));
            } else {
                begun.add(PeerQueryCall.begin(
                        node.node(), AddressText.parse(address), question, seal, context, patience, room));
            }
        }
        try {
            for (PeerQueryCall asking : begun) {
                replies.add(wait.of(asking, deadlineNanos));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new SqlException(SqlState.QUERY_CANCELED, "canceled while querying other nodes");
        } finally {
            begun.forEach(PeerQueryCall::giveUp);
        }
        if (room.get() < 0) {
            throw new SqlException(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "the responses of other nodes exceed " + MOST_CHARACTERS + " characters")
                    .withHint("Narrow the query, for example to one metric of history.");
        }
        return replies;
    }
}
