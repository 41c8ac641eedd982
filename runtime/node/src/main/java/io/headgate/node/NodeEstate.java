package io.headgate.node;

import io.headgate.node.config.OwnMember;
import io.headgate.process.Succession;
import io.headgate.process.Upkeep;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.Transport;
import io.headgate.proxy.l4.UdpClient;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node has that a new process takes over. Used by the thread that hands over, while the node's configuration is
 * held: nobody else changes it.
 *
 * @param member null: the node keeps no store
 * @param left told when another process serves; must not wait
 */
record NodeEstate(ServingNode node, Proxy proxy, @Nullable OwnMember member, Upkeep upkeep, Runnable left)
        implements Succession.Node {

    @Override
    public @Nullable String obstacle() {
        Transport transport = proxy.transport();
        if (transport != Transport.EPOLL) {
            return "the transport is " + transport + " (expected: epoll, whose sockets can be taken over; or stop this"
                    + " process and start another one)";
        }
        return Succession.obstacleOfProcess();
    }

    @Override
    public Upkeep.Hold holdConfiguration() throws IOException {
        return upkeep.hold();
    }

    @Override
    public List<String> verdicts() {
        return FoundHealth.lines(proxy.foundHealth());
    }

    @Override
    public void saveState() {
        node.saveForHandover();
    }

    @Override
    public boolean hasMember() {
        return member != null;
    }

    @Override
    public void giveMember() {
        if (member != null) {
            member.give();
        }
    }

    @Override
    public void takeMemberBack() throws IOException {
        if (member != null) {
            member.open();
        }
    }

    @Override
    public List<UdpClient> pauseDatagrams() {
        return proxy.pauseDatagrams();
    }

    @Override
    public void resumeDatagrams() {
        proxy.resumeDatagrams(List.of());
    }

    @Override
    public void leave(long process) {
        try {
            node.release();
        } finally {
            left.run();
        }
    }
}
