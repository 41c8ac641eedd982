package io.headgate.server.simulation;

import io.headgate.replica.ClusterMessage;
import io.headgate.replica.SimulatedMember;
import io.headgate.server.simulation.FailoverWorld.Channel;
import io.headgate.server.simulation.ModelStoreClient.StoreCall;
import io.headgate.server.simulation.ModelStoreClient.StoreReply;
import io.headgate.simulation.Node;
import io.headgate.simulation.NodeEnvironment;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A machine of a {@link FailoverScenario}. The first one at each site has a store member, a node, a database and its
 * fencing agent. A second one has only a node, and the witness only a member.
 */
final class FailoverMachine implements Node<ClusterMessage> {
    private final NodeEnvironment<ClusterMessage> environment;
    private final FailoverWorld world;
    private final FailoverInvariants invariants;
    private final @Nullable SimulatedMember member;
    private final @Nullable OwnStore ownStore;
    private final ModelStoreClient client;
    private final String site;
    private @Nullable FailoverNode node;
    private boolean isRunning;

    FailoverMachine(
            NodeEnvironment<ClusterMessage> environment,
            @Nullable SimulatedMember member,
            FailoverWorld world,
            FailoverInvariants invariants) {
        this.environment = environment;
        this.member = member;
        this.world = world;
        this.invariants = invariants;
        ownStore = member == null ? null : new OwnStore(environment, member, world::nextId);
        client = new ModelStoreClient(environment, world.selection, world::nextId);
        site = world.site(environment.self());
    }

    @Override
    public void start() {
        if (world.isOff(environment.self())) {
            var _ = environment.after(Duration.ofMillis(500).toNanos(), "off", this::start);
            return;
        }
        isRunning = true;
        if (member != null) {
            member.start();
        }
        if (site.equals(FailoverWorld.WITNESS)) {
            return;
        }
        if (member != null && world.isGuarded) {

            new SimulatedFencingAgent(environment, client, world, invariants).start();
        }
        node = new FailoverNode(environment, ownStore == null ? client : ownStore::ask, world, invariants);
        node.start();
    }

    boolean isRunning() {
        return isRunning;
    }

    Optional<FailoverNode> node() {
        return Optional.ofNullable(node);
    }

    /** Crashes. The machine starts again as soon as it has power. */
    void crash() {
        isRunning = false;
        var _ = environment.after(0, "crash", () -> environment.halt("crashed"));
    }

    @Override
    public void receive(int from, ClusterMessage message) {
        Object payload = message instanceof ClusterMessage.Beside(var inner) ? inner : message;
        Channel channel = payload instanceof FailoverNode.Datagram ? Channel.GOSSIP : Channel.STORE;
        if (!isRunning || !world.delivers(channel, world.site(from), site)) {
            return;
        }
        switch (payload) {
            case FailoverNode.Datagram datagram -> Objects.requireNonNull(node).receive(datagram);
            case StoreReply reply -> client.receive(from, reply);
            case StoreCall(var id, var ask) ->
                Objects.requireNonNull(ownStore)
                        .ask(
                                ask,
                                result ->
                                        environment.send(from, new ClusterMessage.Beside(new StoreReply(id, result))));
            default -> Objects.requireNonNull(ownStore).receive(from, message);
        }
    }
}
