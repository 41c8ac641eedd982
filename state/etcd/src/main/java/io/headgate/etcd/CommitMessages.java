package io.headgate.etcd;

import com.google.protobuf.ByteString;
import io.headgate.etcd.TransactionsProto.CommitRequest;
import io.headgate.etcd.TransactionsProto.CommitResponse;
import io.headgate.etcd.TransactionsProto.Committed;
import io.headgate.etcd.TransactionsProto.Conflict;
import io.headgate.etcd.TransactionsProto.Level;
import io.headgate.etcd.TransactionsProto.TooOld;
import io.headgate.etcd.TransactionsProto.Unknown;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.CommitOutcome;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.TransactionId;
import io.headgate.store.Write;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Converts commits and their outcomes to and from the messages of {@code headgate.v1.Transactions}. */
final class CommitMessages {
    private static final int ID_BYTES = 16;

    private CommitMessages() {}

    /** Returns the request for a commit of {@link EtcdStore}, which neither reads nor writes the reserved keys. */
    static CommitRequest encode(Command.Commit commit) {
        ByteBuffer id = ByteBuffer.allocate(ID_BYTES)
                .putLong(commit.id().high())
                .putLong(commit.id().low());
        var request = CommitRequest.newBuilder()
                .setId(ByteString.copyFrom(id.flip()))
                .setLevel(
                        switch (commit.level()) {
                            case SERIALIZABLE -> Level.SERIALIZABLE;
                            case SNAPSHOT -> Level.SNAPSHOT;
                            case STRICT -> Level.STRICT;
                        })
                .setRevision(commit.startedAt());
        for (KeyRange read : withoutReservedKeys(commit.reads())) {
            request.addReadsBuilder().setKey(KvResponses.bytes(read.from())).setRangeEnd(EtcdReads.rangeEnd(read));
        }
        for (Bytes key : commit.promoted()) {
            ReservedKeys.requireFree(key);
            request.addPromoted(KvResponses.bytes(key));
        }
        for (Write write : commit.writes()) {
            ReservedKeys.requireFree(write.key());
            var message = request.addWritesBuilder().setKey(KvResponses.bytes(write.key()));
            switch (write) {
                case Write.Put(var _, var value, var lease) ->
                    message.getPutBuilder().setValue(KvResponses.bytes(value)).setLease(lease);
                case Write.Delete _ -> message.setDelete(TransactionsProto.Delete.getDefaultInstance());
                case Write.Add add -> message.setAdd(add.delta());
            }
        }
        return request.build();
    }

    private static List<KeyRange> withoutReservedKeys(List<KeyRange> sortedReads) {
        var pieces = new ArrayList<KeyRange>();
        sortedReads.forEach(read -> pieces.addAll(ReservedKeys.around(read)));
        if (pieces.size() > EtcdLimits.COMMIT_READS) {
            // Splitting has added one range. Joining two can cause a false conflict, but never hides one.
            KeyRange last = pieces.removeLast();
            pieces.add(new KeyRange(pieces.removeLast().from(), last.to()));
        }
        return pieces;
    }

    static CommitOutcome decode(CommitResponse response, Command.Commit commit) {
        return switch (response.getOutcomeCase()) {
            case COMMITTED ->
                new CommitOutcome.Committed(response.getCommitted().getRevision());
            case CONFLICT ->
                new CommitOutcome.Conflict(
                        KvRequests.bytes(response.getConflict().getKey()),
                        response.getConflict().getModifiedAt(),
                        commit.startedAt());
            case TOO_OLD ->
                new CommitOutcome.TooOld(
                        commit.startedAt(), response.getTooOld().getForgottenThrough());
            case UNKNOWN ->
                new CommitOutcome.Unknown(commit.id(), response.getUnknown().getWhy());
            case OUTCOME_NOT_SET -> new CommitOutcome.Unknown(commit.id(), "the response has no known outcome");
        };
    }

    static Command.Commit decode(CommitRequest request) {
        if (request.getReadsCount() > EtcdLimits.COMMIT_READS) {
            throw bad("reads: " + request.getReadsCount() + " (expected: at most " + EtcdLimits.COMMIT_READS
                    + "). Merge adjacent ranges.");
        }
        List<KeyRange> reads = new ArrayList<>(request.getReadsCount());
        for (TransactionsProto.KeyRange read : request.getReadsList()) {
            reads.add(KvRequests.keys(read.getKey(), read.getRangeEnd()));
        }
        List<Bytes> promoted =
                request.getPromotedList().stream().map(KvRequests::bytes).toList();
        return new Command.Commit(
                id(request.getId()),
                level(request.getLevel()),
                request.getRevision(),
                reads,
                promoted,
                writes(request.getWritesList()));
    }

    private static TransactionId id(ByteString id) {
        if (id.size() != ID_BYTES) {
            throw bad("id: " + id.size() + " bytes (expected: " + ID_BYTES + ")");
        }
        ByteBuffer buffer = id.asReadOnlyByteBuffer();
        return new TransactionId(buffer.getLong(), buffer.getLong());
    }

    static IsolationLevel level(Level level) {
        return switch (level) {
            case SERIALIZABLE -> IsolationLevel.SERIALIZABLE;
            case SNAPSHOT -> IsolationLevel.SNAPSHOT;
            case STRICT -> IsolationLevel.STRICT;
            case UNRECOGNIZED -> throw bad("level (expected: SERIALIZABLE, SNAPSHOT or STRICT)");
        };
    }

    private static List<Write> writes(List<TransactionsProto.Write> requested) {
        List<Write> writes = new ArrayList<>(requested.size());
        Set<ByteString> keys = new HashSet<>();
        for (TransactionsProto.Write write : requested) {
            if (write.getKey().isEmpty()) {
                throw EtcdError.EMPTY_KEY.exception();
            }
            if (!keys.add(write.getKey())) {
                throw bad("writes: more than one write to " + KvRequests.bytes(write.getKey()));
            }
            writes.add(write(write));
        }
        return writes;
    }

    private static Write write(TransactionsProto.Write write) {
        Bytes key = KvRequests.bytes(write.getKey());
        return switch (write.getChangeCase()) {
            case PUT ->
                new Write.Put(
                        key,
                        KvRequests.bytes(write.getPut().getValue()),
                        write.getPut().getLease());
            case DELETE -> new Write.Delete(key);
            case ADD -> new Write.Add(key, write.getAdd());
            case CHANGE_NOT_SET -> throw bad("writes: no operation for " + key + " (expected: put, delete or add)");
        };
    }

    static CommitResponse encode(CommitOutcome outcome) {
        var response = CommitResponse.newBuilder();
        switch (outcome) {
            case CommitOutcome.Committed(var revision) ->
                response.setCommitted(Committed.newBuilder().setRevision(revision));
            case CommitOutcome.Conflict conflict ->
                response.setConflict(Conflict.newBuilder()
                        .setKey(KvResponses.bytes(conflict.key()))
                        .setModifiedAt(conflict.modifiedAt()));
            case CommitOutcome.TooOld tooOld ->
                response.setTooOld(TooOld.newBuilder().setForgottenThrough(tooOld.forgottenThrough()));
            case CommitOutcome.Unknown unknown ->
                response.setUnknown(Unknown.newBuilder().setWhy(unknown.why()));
        }
        return response.build();
    }

    private static io.grpc.StatusRuntimeException bad(String what) {
        return EtcdError.BAD_TRANSACTION.exception(what);
    }
}
