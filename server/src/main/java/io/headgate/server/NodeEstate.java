package io.headgate.server;

import io.headgate.fleet.SharedSource;
import io.headgate.proxy.Transport;
import io.headgate.proxy.UdpClient;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node has that a new process takes over. Used by the thread that hands over, while the node's configuration is
 * held: nobody else changes it.
 *
 * @param shared null: the configuration is a file
 * @param member null: the node keeps no store
 * @param left told when another process serves; must not wait
 */
record NodeEstate(
        ServingNode node,
        @Nullable SharedSource shared,
        @Nullable OwnMember member,
        Upkeep upkeep,
        Runnable left) implements Succession.Node {

    @Override
    public @Nullable String obstacle() {
        Transport transport = node.transport();
        if (transport != Transport.EPOLL) {
            return "the transport is " + transport + " (expected: epoll, whose sockets can be taken over; or stop this"
                    + " process and start another one)";
        }
        return obstacleOfProcess();
    }

    /** Why a process cannot be replaced, whatever it does; null if it can. */
    static @Nullable String obstacleOfProcess() {
        return ProcessHandle.current().pid() == 1
                ? "this is process 1 of a container, which ends with it (expected: another container beside this one)"
                : null;
    }

    @Override
    public Upkeep.Hold holdConfiguration() throws IOException {
        return upkeep.hold();
    }

    @Override
    public List<String> verdicts() {
        return node.verdicts();
    }

    @Override
    public void saveLimits() {
        node.saveLimits();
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
        return node.pauseDatagrams();
    }

    @Override
    public void resumeDatagrams() {
        node.resumeDatagrams();
    }

    @Override
    public void leave(long process) {
        try {
            node.leave();
            if (shared != null) {
                shared.leave();
            }
        } finally {
            left.run();
        }
    }
}
