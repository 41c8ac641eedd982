package io.headgate.component.config;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import io.headgate.configuration.read.BoundAddresses;
import io.headgate.member.StoreMember;
import io.headgate.member.StoreText;
import io.headgate.member.enrolment.EnrolmentRejected;
import io.headgate.member.enrolment.EnrolmentService;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.member.enrolment.MachineRenewal;
import io.headgate.store.MemberStatus;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The store member embedded in a node. If it fails, it stops and the node keeps serving with the other members. Only a
 * process restart starts it again, because a disk that has failed once cannot be trusted. Any thread may read its
 * status.
 */
public final class EmbeddedMember implements AutoCloseable {
    private final MemberConfig its;
    private final Path data;
    private final String name;
    private final EventLog events;
    private final Runnable ended;

    /**
     * The reason the member stopped; null until then. Written once, by the member's loop or the thread that removes it.
     */
    private volatile @Nullable String end;

    /** Null before it is opened, and after it was closed. */
    private volatile @Nullable StoreMember member;

    /**
     * The member that a node's file asks for, before it is {@linkplain #open opened}.
     *
     * @param its what the file says of it
     * @param data the node's folder
     * @param ended told once when it cannot go on; must not wait. {@link #close} is due then
     */
    public EmbeddedMember(NodeFile node, MemberConfig its, Path data, EventLog events, Runnable ended) {
        this.its = its;
        this.data = data;
        name = node.name();
        this.events = events;
        this.ended = ended;
    }

    /**
     * Starts the member, unless it has ended for good.
     *
     * @throws IOException if it does not start
     */
    public void open() throws IOException {
        if (hasEnded()) {
            return;
        }
        StoreMember opened = start();
        member = opened;
        EnrolmentService enrolment = opened.enrolment();
        if (enrolment != null) {
            enrolment.auditTo(line -> events.publish(NodeEvent.Kind.AUDIT, line));
            var _ = enrolment.removed().thenRun(() -> end("it was removed from its cluster"));
        }
        events.publish(
                NodeEvent.Kind.STORE,
                "member " + name + " serves the store's clients on "
                        + BoundAddresses.shown(opened.clientAddress()) + "; "
                        + StoreText.sizes(opened),
                fields(entry("member", name)));
        opened.scheduleBackups(its.backups(), data, events);
        var _ = opened.member().removed().thenRun(() -> end("it was removed from its cluster"));
    }

    private StoreMember start() throws IOException {
        try {
            return its.start(name, data, this::end);
        } catch (IOException e) {
            // Members only close the connections of a removed or expired machine. A renewal gets the reason.
            MachineCredentials credentials = MachineCredentials.of(its.files().certificate());
            if (credentials != null && its.join() != null) {
                try {
                    MachineRenewal.renewNow(credentials);
                } catch (EnrolmentRejected rejected) {
                    throw new IOException(rejected.getMessage(), e);
                } catch (IOException unreachable) {
                    e.addSuppressed(unreachable);
                }
            }
            throw e;
        }
    }

    /** Closes it, so that another process can open it. If it leads, another member does first. */
    public void handOver() {
        StoreMember open = member;
        if (open != null) {
            open.giveUpLeading();
            close();
        }
    }

    private void end(String why) {
        if (end == null) {
            end = why;
            try {
                events.publish(
                        NodeEvent.Kind.PROBLEM,
                        "store member " + name + " has stopped: " + why + ". Fix the cause, then restart the node.");
            } finally {
                // Also when there is no memory for words: closing the member gives some.
                ended.run();
            }
        }
    }

    boolean hasEnded() {
        return end != null;
    }

    /** Null when it has ended. */
    public @Nullable StoreMember running() {
        return hasEnded() ? null : member;
    }

    public EmbeddedMemberRow status() {
        StoreMember running = running();
        if (running == null) {
            return new EmbeddedMemberRow(name, "", false, false, 0, end);
        }
        MemberStatus status = running.member().status();
        List<String> problems = running.problems();
        return new EmbeddedMemberRow(
                name,
                StoreText.id(status.memberId()),
                status.leader() == status.memberId(),
                status.leader() != 0,
                status.revision(),
                problems.isEmpty() ? null : String.join("; ", problems));
    }

    @Override
    public void close() {
        StoreMember running = member;
        member = null;
        if (running != null) {
            running.close();
        }
    }
}
