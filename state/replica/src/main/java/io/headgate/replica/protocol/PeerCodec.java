package io.headgate.replica.protocol;

import io.headgate.base.ErrorText;
import io.headgate.consensus.Ballot;
import io.headgate.consensus.FaultyVote;
import io.headgate.consensus.LogEntry;
import io.headgate.consensus.Membership;
import io.headgate.consensus.PaxosMessage;
import io.headgate.consensus.Payload;
import io.headgate.consensus.SnapshotPart;
import io.headgate.consensus.Vote;
import io.headgate.replica.protocol.PeerMessage.RequestBody;
import io.headgate.replica.protocol.PeerMessage.ResponseBody;
import io.headgate.store.ChangeRefused;
import io.headgate.store.CodecException;
import io.headgate.store.LockCodec;
import io.headgate.store.MembershipChange;
import io.headgate.store.Unavailable;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Encodes and decodes the wire protocol between members. A frame is its length (4 bytes, not counting itself) and its
 * body; all numbers are big-endian. The first frame of a connection is a handshake: {@code HGP}, the format version (1
 * byte), then cluster, from, disk and to (8 each); later formats may add fields. Every other frame starts with the
 * message kind (1), followed by the fields in the order of its record: a ballot as round and member (8 each), bytes and
 * lists preceded by their length (4), strings in UTF-8 preceded by their length (2).
 */
public final class PeerCodec {
    /** The frame size limit, which fits one full batch or one snapshot part, plus overhead. */
    public static final int MAX_FRAME_BYTES = 24 << 20;

    /** The three bytes before the version in a handshake. */
    private static final int MAGIC = 'H' << 24 | 'G' << 16 | 'P' << 8;

    private static final int VERSION_BITS = 0xff;

    /**
     * {@link PeerMessage.Reachability} encodes the sender's newest format as a pseudo member id: this base, which is
     * above all real ids, plus the format. Releases that support only format 0 read it as a member that they never look
     * up.
     */
    private static final long FORMAT_ID_BASE = 1L << 32;

    /**
     * The wall time and the fields of a {@link GenerationReport} are pseudo member ids too, so they need no format.
     * The highest byte is one of these tags, and the rest is the value. A field that is 0 or false is omitted.
     */
    private static final long OF_SENDER_TAG = 1L << 56;

    private static final long OF_RECIPIENT_TAG = 2L << 56;
    private static final long ONE_OF_TWO_VOTERS_TAG = 3L << 56;
    private static final long WANTS_REPLY_TAG = 4L << 56;
    private static final long WALL_TIME_TAG = 5L << 56;

    /** Slot, ballot and kind. */
    private static final int MIN_VOTE_BYTES = 3 * Long.BYTES + 1;

    private static final int HANDSHAKE_BYTES = Integer.BYTES + 4 * Long.BYTES;
    private static final int MAX_TEXT_BYTES = 4_096;

    private static final byte PRE_VOTE = 1;
    private static final byte PRE_VOTE_RESPONSE = 2;
    private static final byte PREPARE = 3;
    private static final byte PROMISE = 4;
    private static final byte REJECT = 5;
    private static final byte ACCEPT = 6;
    private static final byte VOTED = 7;
    private static final byte TIMEOUT_NOW = 8;
    private static final byte INSTALL = 9;
    private static final byte STORED = 10;
    private static final byte FETCH = 11;
    private static final byte LEARN = 12;
    private static final byte PART = 13;
    private static final byte FORWARD = 20;
    private static final byte LEADER_REQUEST = 21;
    private static final byte LEADER_RESPONSE = 22;
    private static final byte REACHABILITY = 23;
    private static final byte RELAYED = 24;
    private static final byte REMOVED = 25;
    private static final byte FULL = 26;
    private static final byte FETCH_STATE = 27;
    private static final byte FETCHED_STATE = 28;
    private static final byte PAGES_FULL = 29;
    private static final byte LOCK_REQUEST = 30;
    private static final byte LOCK_RESPONSE = 31;

    private static final byte READ_INDEX = 1;
    private static final byte KEEP_ALIVE = 2;
    private static final byte TIME_TO_LIVE = 3;
    private static final byte TRANSFER = 4;
    private static final byte ADD = 5;
    private static final byte REMOVE = 6;
    private static final byte UPDATE = 7;
    private static final byte PROMOTE = 8;

    private static final byte DONE = 1;
    private static final byte FAILED = 2;
    private static final byte REFUSED = 3;

    private PeerCodec() {}

    public static void encode(PeerHandshake handshake, ByteBuf into) {
        into.writeInt(HANDSHAKE_BYTES).writeInt(MAGIC | ClusterFormats.version(handshake.format()));
        into.writeLong(handshake.cluster())
                .writeLong(handshake.from())
                .writeLong(handshake.disk())
                .writeLong(handshake.to());
    }

    public static PeerHandshake decodeHandshake(ByteBuf frame) {
        int bytes = frame.readableBytes();
        int begin = bytes < HANDSHAKE_BYTES ? 0 : frame.readInt();
        int format = (begin & VERSION_BITS) - ClusterFormats.version(0);
        boolean isTooLong = bytes > HANDSHAKE_BYTES && format <= ClusterFormats.NEWEST;
        if ((begin & ~VERSION_BITS) != MAGIC || format < 0 || isTooLong) {
            throw new MalformedDataException("the connection does not start with the peer protocol's preamble");
        }
        return new PeerHandshake(frame.readLong(), frame.readLong(), frame.readLong(), frame.readLong(), format);
    }

    /** Writes a whole frame. */
    public static void encode(PeerMessage message, ByteBuf into) {
        int start = into.writerIndex();
        into.writeInt(0);
        encodeBody(message, into);
        into.setInt(start, into.writerIndex() - start - Integer.BYTES);
    }

    private static void encodeBody(PeerMessage message, ByteBuf into) {
        switch (message) {
            case PeerMessage.Consensus(var inner) -> encode(inner, into);
            case PeerMessage.Forward(var name, var contents) -> {
                into.writeByte(FORWARD);
                into.writeLong(name.origin()).writeLong(name.incarnation()).writeLong(name.sequence());
                encode(contents, into);
            }
            case PeerMessage.LeaderRequest(var id, var request) -> {
                into.writeByte(LEADER_REQUEST).writeLong(id);
                encode(request, into);
            }
            case PeerMessage.LeaderResponse(var id, var response) -> {
                into.writeByte(LEADER_RESPONSE).writeLong(id);
                encode(response, into);
            }
            case PeerMessage.Reachability(
                    var members,
                    var reached,
                    var newestFormat,
                    var generations,
                    var wallMillis) -> {
                into.writeByte(REACHABILITY);
                Set<Long> heard = new TreeSet<>(members);
                if (newestFormat > 0) {
                    heard.add(FORMAT_ID_BASE + newestFormat);
                }
                addTagged(heard, OF_SENDER_TAG, generations.ofSender());
                addTagged(heard, OF_RECIPIENT_TAG, generations.ofRecipient());
                addTagged(heard, ONE_OF_TWO_VOTERS_TAG, generations.isOneOfTwoVoters() ? 1 : 0);
                addTagged(heard, WANTS_REPLY_TAG, generations.wantsReply() ? 1 : 0);
                addTagged(heard, WALL_TIME_TAG, Math.max(0, wallMillis));
                members(heard, into);
                members(reached, into);
            }
            case PeerMessage.LockRequest(var id, var call) ->
                encode(
                        Payload.of(LockCodec.encode(call)),
                        into.writeByte(LOCK_REQUEST).writeLong(id));
            case PeerMessage.LockResponse(var id, var reply) ->
                encode(
                        Payload.of(LockCodec.encode(reply)),
                        into.writeByte(LOCK_RESPONSE).writeLong(id));
            case PeerMessage.Removed() -> into.writeByte(REMOVED);
            case PeerMessage.Full() -> into.writeByte(FULL);
            case PeerMessage.PagesFull() -> into.writeByte(PAGES_FULL);
            case PeerMessage.FetchState(var slot, var offset) ->
                into.writeByte(FETCH_STATE).writeLong(slot).writeLong(offset);
            case PeerMessage.FetchedState(var part) -> encode(part, into.writeByte(FETCHED_STATE));
            case PeerMessage.Relayed(var from, var to, var inner) -> {
                into.writeByte(RELAYED).writeLong(from).writeLong(to);
                encodeBody(inner, into);
            }
        }
    }

    private static void encode(PaxosMessage message, ByteBuf into) {
        switch (message) {
            case PaxosMessage.PreVote(var ballot, var from) -> {
                ballot(PRE_VOTE, ballot, into);
                into.writeLong(from);
            }
            case PaxosMessage.PreVoteResponse(var ballot, var isGranted, var promised, var chosenThrough) -> {
                ballot(PRE_VOTE_RESPONSE, ballot, into);
                into.writeBoolean(isGranted);
                ballot(promised, into);
                into.writeLong(chosenThrough);
            }
            case PaxosMessage.Prepare(var ballot, var from, var released) -> {
                ballot(PREPARE, ballot, into);
                into.writeLong(from);
                ballot(released, into);
            }
            case PaxosMessage.Promise promise -> {
                ballot(PROMISE, promise.ballot(), into);
                into.writeLong(promise.from()).writeLong(promise.next()).writeLong(promise.last());
                ballot(promise.logBallot(), into);
                into.writeLong(promise.opening()).writeLong(promise.chosenThrough());
                into.writeInt(promise.votes().size());
                promise.votes().forEach(vote -> encode(vote, into));
            }
            case PaxosMessage.Reject(var ballot, var promised) -> {
                ballot(REJECT, ballot, into);
                ballot(promised, into);
            }
            case PaxosMessage.Accept accept -> {
                ballot(ACCEPT, accept.ballot(), into);
                into.writeLong(accept.opening()).writeLong(accept.chosenThrough());
                into.writeLong(accept.round()).writeLong(accept.first());
                into.writeInt(accept.entries().size());
                for (LogEntry entry : accept.entries()) {
                    into.writeByte(EntryKindCodec.encode(entry.kind()));
                    encode(entry.payload(), into);
                }
            }
            case PaxosMessage.Voted voted -> {
                ballot(VOTED, voted.ballot(), into);
                into.writeLong(voted.through()).writeLong(voted.wanted()).writeLong(voted.round());
                into.writeBoolean(voted.counts());
            }
            case PaxosMessage.TimeoutNow(var ballot) -> ballot(TIMEOUT_NOW, ballot, into);
            case PaxosMessage.Install(var ballot, var opening, var part) -> {
                ballot(INSTALL, ballot, into);
                into.writeLong(opening);
                encode(part, into);
            }
            case PaxosMessage.Stored(var ballot, var slot, var end) -> {
                ballot(STORED, ballot, into);
                into.writeLong(slot).writeLong(end);
            }
            case PaxosMessage.Fetch(var ballot, var from, var snapshotSlot, var offset) -> {
                ballot(FETCH, ballot, into);
                into.writeLong(from).writeLong(snapshotSlot).writeLong(offset);
            }
            case PaxosMessage.Learn(var ballot, var entries, var chosenThrough) -> {
                ballot(LEARN, ballot, into);
                into.writeLong(chosenThrough).writeInt(entries.size());
                entries.forEach(entry -> encode(entry, into));
            }
            case PaxosMessage.Part(var ballot, var part) -> {
                ballot(PART, ballot, into);
                encode(part, into);
            }
        }
    }

    private static void encode(SnapshotPart part, ByteBuf into) {
        into.writeLong(part.slot());
        encode(part.membership().toPayload(), into);
        into.writeLong(part.offset()).writeBoolean(part.isLast());
        encode(part.bytes(), into);
    }

    private static void encode(Vote vote, ByteBuf into) {
        into.writeLong(vote.slot());
        ballot(vote.ballot(), into);
        switch (vote) {
            case LogEntry entry -> {
                into.writeByte(EntryKindCodec.encode(entry.kind()));
                encode(entry.payload(), into);
            }
            case FaultyVote _ -> into.writeByte(-1);
        }
    }

    private static void encode(RequestBody request, ByteBuf into) {
        switch (request) {
            case RequestBody.ReadIndex() -> into.writeByte(READ_INDEX);
            case RequestBody.KeepAlive(var lease) -> into.writeByte(KEEP_ALIVE).writeLong(lease);
            case RequestBody.TimeToLive(var lease) ->
                into.writeByte(TIME_TO_LIVE).writeLong(lease);
            case RequestBody.Transfer(var to) -> into.writeByte(TRANSFER).writeLong(to);
            case RequestBody.Change(MembershipChange.Add(var peerUrls, var learner)) -> {
                into.writeByte(ADD).writeBoolean(learner);
                encode(peerUrls, into);
            }
            case RequestBody.Change(MembershipChange.Remove(var member)) ->
                into.writeByte(REMOVE).writeLong(member);
            case RequestBody.Change(MembershipChange.Update(var member, var peerUrls)) -> {
                into.writeByte(UPDATE).writeLong(member);
                encode(peerUrls, into);
            }
            case RequestBody.Change(MembershipChange.Promote(var member)) ->
                into.writeByte(PROMOTE).writeLong(member);
        }
    }

    private static void encode(ResponseBody response, ByteBuf into) {
        switch (response) {
            case ResponseBody.Done(var slot, var value) ->
                into.writeByte(DONE).writeLong(slot).writeLong(value);
            case ResponseBody.Failed(var reason, var definite, var why) -> {
                into.writeByte(FAILED).writeBoolean(definite);
                encode(reason.name(), into);
                encode(why, into);
            }
            case ResponseBody.Refused(var reason, var why) -> {
                into.writeByte(REFUSED);
                encode(reason.name(), into);
                encode(why, into);
            }
        }
    }

    private static void ballot(byte kind, Ballot ballot, ByteBuf into) {
        into.writeByte(kind);
        ballot(ballot, into);
    }

    private static void ballot(Ballot ballot, ByteBuf into) {
        into.writeLong(ballot.round()).writeLong(ballot.member());
    }

    private static void encode(Payload payload, ByteBuf into) {
        into.writeInt(payload.size()).writeBytes(payload.buffer());
    }

    private static void encode(String text, ByteBuf into) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int length = Math.min(bytes.length, MAX_TEXT_BYTES);
        into.writeShort(length).writeBytes(bytes, 0, length);
    }

    private static void encode(List<String> texts, ByteBuf into) {
        into.writeShort(texts.size());
        texts.forEach(text -> encode(text, into));
    }

    /**
     * Decodes a frame without its length prefix.
     *
     * @throws MalformedDataException if the frame is invalid; nothing larger than the frame was allocated
     */
    public static PeerMessage decode(ByteBuf frame) {
        try {
            PeerMessage message = message(frame);
            if (frame.isReadable()) {
                throw new MalformedDataException("a peer message has " + frame.readableBytes() + " trailing bytes");
            }
            return message;
        } catch (IndexOutOfBoundsException | IllegalArgumentException | CodecException e) {
            throw new MalformedDataException("malformed peer message: " + ErrorText.of(e));
        }
    }

    private static PeerMessage message(ByteBuf frame) {
        byte kind = frame.readByte();
        return switch (kind) {
            case FORWARD -> {
                BatchId name = new BatchId(frame.readLong(), frame.readLong(), frame.readLong());
                yield new PeerMessage.Forward(name, payload(frame));
            }
            case LEADER_REQUEST -> new PeerMessage.LeaderRequest(frame.readLong(), request(frame));
            case LEADER_RESPONSE -> new PeerMessage.LeaderResponse(frame.readLong(), response(frame));
            case LOCK_REQUEST ->
                new PeerMessage.LockRequest(
                        frame.readLong(), LockCodec.decodeCall(payload(frame).buffer()));
            case LOCK_RESPONSE ->
                new PeerMessage.LockResponse(
                        frame.readLong(), LockCodec.decodeReply(payload(frame).buffer()));
            case REACHABILITY -> reachability(members(frame), members(frame));
            case REMOVED -> new PeerMessage.Removed();
            case FULL -> new PeerMessage.Full();
            case PAGES_FULL -> new PeerMessage.PagesFull();
            case FETCH_STATE -> new PeerMessage.FetchState(frame.readLong(), frame.readLong());
            case FETCHED_STATE -> new PeerMessage.FetchedState(part(frame));
            case RELAYED -> {
                long from = frame.readLong();
                long to = frame.readLong();
                if (frame.getByte(frame.readerIndex()) == RELAYED) {
                    throw new MalformedDataException("nested relayed message");
                }
                yield new PeerMessage.Relayed(from, to, message(frame));
            }
            default -> new PeerMessage.Consensus(consensus(kind, frame));
        };
    }

    private static PeerMessage reachability(Set<Long> heard, Set<Long> reached) {
        int newestFormat = 0;
        for (long format : heard) {
            if (format > FORMAT_ID_BASE && format <= FORMAT_ID_BASE + VERSION_BITS) {
                newestFormat = (int) (format - FORMAT_ID_BASE);
            }
        }
        heard.remove(FORMAT_ID_BASE + newestFormat);
        var generations = new GenerationReport(
                removeTagged(heard, OF_SENDER_TAG),
                removeTagged(heard, OF_RECIPIENT_TAG),
                removeTagged(heard, ONE_OF_TWO_VOTERS_TAG) != 0,
                removeTagged(heard, WANTS_REPLY_TAG) != 0);
        long wallMillis = removeTagged(heard, WALL_TIME_TAG);
        return new PeerMessage.Reachability(heard, reached, newestFormat, generations, wallMillis);
    }

    private static void addTagged(Set<Long> ids, long tag, long value) {
        if (value != 0) {
            ids.add(tag | value);
        }
    }

    /** Removes the pseudo ids with a tag, and returns their highest value; 0 if there are none. */
    private static long removeTagged(Set<Long> ids, long tag) {
        long value = 0;
        for (long id : List.copyOf(ids)) {
            if ((id & ~GenerationReport.MAX_GENERATION) == tag) {
                ids.remove(id);
                value = Math.max(value, id - tag);
            }
        }
        return value;
    }

    private static PaxosMessage consensus(byte kind, ByteBuf frame) {
        Ballot ballot = ballot(frame);
        return switch (kind) {
            case PRE_VOTE -> new PaxosMessage.PreVote(ballot, frame.readLong());
            case PRE_VOTE_RESPONSE ->
                new PaxosMessage.PreVoteResponse(ballot, frame.readBoolean(), ballot(frame), frame.readLong());
            case PREPARE -> new PaxosMessage.Prepare(ballot, frame.readLong(), ballot(frame));
            case PROMISE -> {
                long from = frame.readLong();
                long next = frame.readLong();
                long last = frame.readLong();
                Ballot logBallot = ballot(frame);
                long opening = frame.readLong();
                long chosenThrough = frame.readLong();
                int count = count(frame, MIN_VOTE_BYTES);
                List<Vote> votes = new ArrayList<>(count);
                for (int i = 0; i < count; i++) {
                    votes.add(vote(frame));
                }
                yield new PaxosMessage.Promise(ballot, from, next, last, logBallot, opening, chosenThrough, votes);
            }
            case REJECT -> new PaxosMessage.Reject(ballot, ballot(frame));
            case ACCEPT -> {
                long opening = frame.readLong();
                long chosenThrough = frame.readLong();
                long round = frame.readLong();
                long first = frame.readLong();
                int count = count(frame, /* leastBytes= */ 5);
                List<LogEntry> entries = new ArrayList<>(count);
                for (int i = 0; i < count; i++) {
                    entries.add(
                            new LogEntry(first + i, ballot, EntryKindCodec.decode(frame.readByte()), payload(frame)));
                }
                yield new PaxosMessage.Accept(ballot, opening, chosenThrough, round, first, entries);
            }
            case VOTED ->
                new PaxosMessage.Voted(
                        ballot, frame.readLong(), frame.readLong(), frame.readLong(), frame.readBoolean());
            case TIMEOUT_NOW -> new PaxosMessage.TimeoutNow(ballot);
            case INSTALL -> new PaxosMessage.Install(ballot, frame.readLong(), part(frame));
            case STORED -> new PaxosMessage.Stored(ballot, frame.readLong(), frame.readLong());
            case FETCH -> new PaxosMessage.Fetch(ballot, frame.readLong(), frame.readLong(), frame.readLong());
            case LEARN -> {
                long chosenThrough = frame.readLong();
                int count = count(frame, MIN_VOTE_BYTES);
                List<LogEntry> entries = new ArrayList<>(count);
                for (int i = 0; i < count; i++) {
                    if (!(vote(frame) instanceof LogEntry entry)) {
                        throw new MalformedDataException("a chosen entry that cannot be read");
                    }
                    entries.add(entry);
                }
                yield new PaxosMessage.Learn(ballot, entries, chosenThrough);
            }
            case PART -> new PaxosMessage.Part(ballot, part(frame));
            default -> throw new MalformedDataException("unknown message type " + kind);
        };
    }

    private static SnapshotPart part(ByteBuf frame) {
        long slot = frame.readLong();
        Membership membership = Membership.of(payload(frame));
        long offset = frame.readLong();
        boolean isLast = frame.readBoolean();
        return new SnapshotPart(slot, membership, offset, payload(frame), isLast);
    }

    private static Vote vote(ByteBuf frame) {
        long slot = frame.readLong();
        Ballot ballot = ballot(frame);
        byte kind = frame.readByte();
        return kind == -1
                ? new FaultyVote(slot, ballot)
                : new LogEntry(slot, ballot, EntryKindCodec.decode(kind), payload(frame));
    }

    private static RequestBody request(ByteBuf frame) {
        byte kind = frame.readByte();
        return switch (kind) {
            case READ_INDEX -> new RequestBody.ReadIndex();
            case KEEP_ALIVE -> new RequestBody.KeepAlive(frame.readLong());
            case TIME_TO_LIVE -> new RequestBody.TimeToLive(frame.readLong());
            case TRANSFER -> new RequestBody.Transfer(frame.readLong());
            case ADD -> {
                boolean learner = frame.readBoolean();
                yield new RequestBody.Change(new MembershipChange.Add(texts(frame), learner));
            }
            case REMOVE -> new RequestBody.Change(new MembershipChange.Remove(frame.readLong()));
            case UPDATE -> new RequestBody.Change(new MembershipChange.Update(frame.readLong(), texts(frame)));
            case PROMOTE -> new RequestBody.Change(new MembershipChange.Promote(frame.readLong()));
            default -> throw new MalformedDataException("unknown request type " + kind);
        };
    }

    private static ResponseBody response(ByteBuf frame) {
        byte kind = frame.readByte();
        return switch (kind) {
            case DONE -> new ResponseBody.Done(frame.readLong(), frame.readLong());
            case FAILED -> {
                boolean definite = frame.readBoolean();
                yield new ResponseBody.Failed(Unavailable.Reason.valueOf(text(frame)), definite, text(frame));
            }
            case REFUSED -> new ResponseBody.Refused(ChangeRefused.Reason.valueOf(text(frame)), text(frame));
            default -> throw new MalformedDataException("unknown response type " + kind);
        };
    }

    private static Ballot ballot(ByteBuf frame) {
        return new Ballot(frame.readLong(), frame.readLong());
    }

    private static Payload payload(ByteBuf frame) {
        byte[] bytes = new byte[count(frame, /* leastBytes= */ 1)];
        frame.readBytes(bytes);
        return Payload.of(bytes);
    }

    private static void members(Set<Long> members, ByteBuf into) {
        into.writeInt(members.size());
        members.forEach(into::writeLong);
    }

    private static Set<Long> members(ByteBuf frame) {
        Set<Long> members = new TreeSet<>();
        for (int left = count(frame, Long.BYTES); left > 0; left--) {
            members.add(frame.readLong());
        }
        return members;
    }

    /** Reads an element count, and checks that the frame can hold that many elements of the minimum size. */
    private static int count(ByteBuf frame, int leastBytes) {
        int count = frame.readInt();
        if (count < 0 || count > frame.readableBytes() / leastBytes) {
            throw new MalformedDataException("a count of " + count + " in " + frame.readableBytes() + " bytes");
        }
        return count;
    }

    private static String text(ByteBuf frame) {
        int length = frame.readUnsignedShort();
        if (length > frame.readableBytes()) {
            throw new MalformedDataException("a text of " + length + " in " + frame.readableBytes() + " bytes");
        }
        return frame.readString(length, StandardCharsets.UTF_8);
    }

    private static List<String> texts(ByteBuf frame) {
        int count = frame.readUnsignedShort();
        if (count > frame.readableBytes() / Short.BYTES) {
            throw new MalformedDataException(count + " texts in " + frame.readableBytes() + " bytes");
        }
        List<String> texts = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            texts.add(text(frame));
        }
        return texts;
    }
}
