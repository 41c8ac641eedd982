package io.headgate.replica;

import io.headgate.consensus.Ballot;
import io.headgate.consensus.EntryKind;
import io.headgate.consensus.FaultyVote;
import io.headgate.consensus.HardState;
import io.headgate.consensus.LogEntry;
import io.headgate.consensus.Membership;
import io.headgate.consensus.PaxosMessage;
import io.headgate.consensus.Payload;
import io.headgate.consensus.QuorumSystem;
import io.headgate.consensus.SnapshotPart;
import io.headgate.replica.protocol.BatchCodec;
import io.headgate.replica.protocol.BatchId;
import io.headgate.replica.protocol.CommandBatch.Content;
import io.headgate.replica.protocol.MemberDirectoryEntry;
import io.headgate.replica.protocol.PeerCodec;
import io.headgate.replica.protocol.PeerHandshake;
import io.headgate.replica.protocol.PeerMessage;
import io.headgate.replica.protocol.PeerMessage.RequestBody;
import io.headgate.replica.protocol.PeerMessage.ResponseBody;
import io.headgate.store.Alarm;
import io.headgate.store.Bytes;
import io.headgate.store.ChangeRefused;
import io.headgate.store.Command;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.Keyspace;
import io.headgate.store.MemberInfo;
import io.headgate.store.MembershipChange;
import io.headgate.store.Operation;
import io.headgate.store.TransactionId;
import io.headgate.store.Unavailable;
import io.headgate.store.Write;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One sample of each item that members send to each other or write to their logs and checkpoints in format 0, with a
 * different value in each field. Uses only code that exists in the first release, because that release must run {@link
 * #main} to produce the expected bytes.
 */
final class FormatSamples {
    private static final Ballot BALLOT = new Ballot(7, 2);
    private static final Payload BYTES = Payload.of(new byte[] {1, 2, 3});
    private static final LogEntry ENTRY = new LogEntry(5, BALLOT, EntryKind.COMMANDS, BYTES);
    private static final LogEntry NOOP = new LogEntry(6, BALLOT, EntryKind.NOOP, Payload.EMPTY);
    static final Membership MEMBERS = Membership.of(Set.of(1L, 2L, 3L), QuorumSystem.majority());
    private static final LogEntry CHANGE = new LogEntry(7, BALLOT, EntryKind.MEMBERSHIP, MEMBERS.toPayload());
    private static final SnapshotPart PART = new SnapshotPart(9, MEMBERS, 4, BYTES, true);
    private static final BatchId NAME = new BatchId(1, 2, 3);
    private static final MemberInfo MEMBER =
            new MemberInfo(2, "n2", List.of("http://a:1"), List.of("http://b:2", "http://c:3"), true);
    private static final MemberDirectoryEntry ADDRESS = new MemberDirectoryEntry(MEMBER, 20);
    private static final Bytes KEY = Bytes.of("key");

    static final List<PeerMessage> MESSAGES = List.of(
            consensus(new PaxosMessage.PreVote(BALLOT, 3)),
            consensus(new PaxosMessage.PreVoteResponse(BALLOT, true, new Ballot(8, 1), 11)),
            consensus(new PaxosMessage.Prepare(BALLOT, 3, new Ballot(6, 1))),
            consensus(new PaxosMessage.Promise(
                    BALLOT, 3, 6, 9, new Ballot(4, 3), 2, 1, List.of(ENTRY, new FaultyVote(6, new Ballot(5, 1))))),
            consensus(new PaxosMessage.Reject(BALLOT, new Ballot(9, 3))),
            consensus(new PaxosMessage.Accept(BALLOT, 2, 4, 17, 5, List.of(ENTRY, NOOP, CHANGE))),
            consensus(new PaxosMessage.Voted(BALLOT, 5, 3, 17, true)),
            consensus(new PaxosMessage.TimeoutNow(BALLOT)),
            consensus(new PaxosMessage.Install(BALLOT, 2, PART)),
            consensus(new PaxosMessage.Stored(BALLOT, 9, 7)),
            consensus(new PaxosMessage.Fetch(BALLOT, 4, 9, 2)),
            consensus(new PaxosMessage.Learn(BALLOT, List.of(ENTRY), 8)),
            consensus(new PaxosMessage.Part(BALLOT, PART)),
            new PeerMessage.Forward(NAME, BYTES),
            new PeerMessage.LeaderRequest(4, new RequestBody.ReadIndex()),
            new PeerMessage.LeaderRequest(4, new RequestBody.KeepAlive(-5)),
            new PeerMessage.LeaderRequest(4, new RequestBody.TimeToLive(6)),
            new PeerMessage.LeaderRequest(4, new RequestBody.Transfer(3)),
            new PeerMessage.LeaderRequest(
                    4, new RequestBody.Change(new MembershipChange.Add(List.of("http://a:1", "http://b:2"), true))),
            new PeerMessage.LeaderRequest(4, new RequestBody.Change(new MembershipChange.Remove(3))),
            new PeerMessage.LeaderRequest(
                    4, new RequestBody.Change(new MembershipChange.Update(3, List.of("http://ä:1")))),
            new PeerMessage.LeaderRequest(4, new RequestBody.Change(new MembershipChange.Promote(3))),
            new PeerMessage.LeaderResponse(4, new ResponseBody.Done(8, -1)),
            new PeerMessage.LeaderResponse(4, new ResponseBody.Failed(Unavailable.Reason.OVERLOADED, true, "too much")),
            new PeerMessage.LeaderResponse(4, new ResponseBody.Refused(ChangeRefused.Reason.NOT_CAUGHT_UP, "not yet")),
            new PeerMessage.Reachability(Set.of(1L, 3L), Set.of(3L)),
            new PeerMessage.Removed(),
            new PeerMessage.Full(),
            new PeerMessage.Relayed(1, 3, consensus(new PaxosMessage.TimeoutNow(BALLOT))));

    static final List<Content> CONTENTS = List.of(
            new Content.ForStore(new Command.Execute(Operation.Put.of(KEY, Bytes.of("value")))),
            new Content.ForStore(new Command.Commit(
                    new TransactionId(1, 2),
                    IsolationLevel.STRICT,
                    3,
                    List.of(KeyRange.of(KEY)),
                    List.of(KEY),
                    List.of(new Write.Add(KEY, 4)))),
            new Content.ForStore(new Command.Compact(5)),
            new Content.ForStore(new Command.GrantLease(6, 7)),
            new Content.ForStore(new Command.RevokeLease(8)),
            new Content.ForStore(new Command.SetAlarm(new Alarm(9, Alarm.Kind.NO_SPACE), true)),
            new Content.ForDirectory(ADDRESS));

    /** What a kind of message or content may consist of, each of some kind. */
    private static final Set<Class<?>> FAMILIES =
            Set.of(PaxosMessage.class, RequestBody.class, ResponseBody.class, MembershipChange.class, Command.class);

    private FormatSamples() {}

    /** What kind of a message or content this is, down to the last choice: {@code Ask.Change.Add}. */
    static String kind(Object sample) {
        for (RecordComponent component : sample.getClass().getRecordComponents()) {
            if (FAMILIES.contains(component.getType()) && !component.getType().isInstance(sample)) {
                try {
                    return sample.getClass().getSimpleName() + "."
                            + kind(component.getAccessor().invoke(sample));
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException(e);
                }
            }
        }
        return sample.getClass().getSimpleName();
    }

    /** All kinds that a family has today. */
    static List<String> kinds(Class<?> family) {
        return Arrays.stream(family.getPermittedSubclasses())
                .flatMap(kind -> Arrays.stream(kind.getRecordComponents())
                        .map(RecordComponent::getType)
                        .filter(type -> FAMILIES.contains(type) && !type.equals(family))
                        .findFirst()
                        .map(inner -> kinds(inner).stream().map(each -> kind.getSimpleName() + "." + each))
                        .orElseGet(() -> Stream.of(kind.getSimpleName())))
                .toList();
    }

    private static PeerMessage consensus(PaxosMessage message) {
        return new PeerMessage.Consensus(message);
    }

    /** Prints the bytes of all. */
    public static void main(String[] arguments) {
        bytes().forEach((name, bytes) ->
                System.out.println(name + " " + HexFormat.of().formatHex(bytes)));
    }

    /** As today's program writes them in format 0, by name. */
    static Map<String, byte[]> bytes() {
        Map<String, byte[]> all = new LinkedHashMap<>();
        ByteBuf greeting = Unpooled.buffer();
        PeerCodec.encode(new PeerHandshake(7, 2, 20, 3), greeting);
        all.put("greeting", read(greeting));
        MESSAGES.forEach(message -> all.put(kind(message), bytes(message)));
        // A member that nobody looks for: so a later release says which format it knows.
        all.put("knows-1", bytes(new PeerMessage.Reachability(Set.of(1L, 3L, (1L << 32) + 1), Set.of(3L))));
        all.put("batch", BatchCodec.join(NAME, 4, BatchCodec.encodeContents(CONTENTS)));
        all.put("hard-state", array(VoteCodec.encode(new HardState(BALLOT, new Ballot(6, 1), 4, 3, true))));
        all.put("state", state());
        return all;
    }

    private static byte[] bytes(PeerMessage message) {
        ByteBuf frame = Unpooled.buffer();
        PeerCodec.encode(message, frame);
        return read(frame);
    }

    private static byte[] read(ByteBuf from) {
        byte[] bytes = new byte[from.readableBytes()];
        from.readBytes(bytes);
        return bytes;
    }

    private static byte[] array(ByteBuffer from) {
        byte[] bytes = new byte[from.remaining()];
        from.get(bytes);
        return bytes;
    }

    /** All chunks of a checkpoint, one after the other. */
    private static byte[] state() {
        Keyspace keyspace = new Keyspace();
        keyspace.apply(5, 1_000, new Command.GrantLease(6, 7));
        keyspace.apply(6, 1_001, new Command.Execute(Operation.Put.of(KEY, Bytes.of("value"))));
        var state = new AppliedState(6, keyspace, MEMBERS, Map.of(2L, ADDRESS), Map.of(1L, NAME));
        var all = new ByteArrayOutputStream();
        try (AppliedStateCodec stream = AppliedStateCodec.of(state)) {
            while (stream.hasMore()) {
                all.writeBytes(array(stream.nextChunk()));
            }
        }
        return all.toByteArray();
    }
}
