package io.headgate.server.simulation;

import io.headgate.replica.ClusterMessage.Ask;
import io.headgate.replica.ClusterMessage.Result;
import io.headgate.simulation.Environment;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.CommitOutcome;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.KeyspaceReads;
import io.headgate.store.KeyspaceView;
import io.headgate.store.LeaseHold;
import io.headgate.store.LockCall;
import io.headgate.store.LockReply;
import io.headgate.store.Operation;
import io.headgate.store.Refusal;
import io.headgate.store.RefusedException;
import io.headgate.store.Response;
import io.headgate.store.Retries;
import io.headgate.store.SimulatedLease;
import io.headgate.store.Store;
import io.headgate.store.Subscription;
import io.headgate.store.Transaction;
import io.headgate.store.TransactionBackend;
import io.headgate.store.TransactionId;
import io.headgate.store.Unavailable;
import io.headgate.store.WatchRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** A node's view of the store, through the member on the same simulated machine. For use on a {@link Strand}. */
final class StrandStore implements Store {
    private final Supplier<Strand> strand;
    private final Environment<?> environment;
    private final Member member;
    private final Backend backend = new Backend();

    /** Who is asked. */
    @FunctionalInterface
    interface Member {
        /** Tells {@code then} once, later, and that it failed if there is no answer. */
        void ask(Ask what, Consumer<Result> then);

        default Subscription watch(WatchRequest request) {
            throw new UnsupportedOperationException("this simulated member has no watches");
        }
    }

    StrandStore(Strand strand, Environment<?> environment, Member member) {
        this(() -> strand, environment, member);
    }

    /** Creates a store that all strands of a node can share. */
    StrandStore(Environment<?> environment, Member member) {
        this(Strand::current, environment, member);
    }

    private StrandStore(Supplier<Strand> strand, Environment<?> environment, Member member) {
        this.strand = strand;
        this.environment = environment;
        this.member = member;
    }

    private Result ask(Ask what) {
        Result result = strand.get().await(then -> member.ask(what, then));
        if (result instanceof Result.Failed(var isDefinite, var why)) {
            throw new Unavailable(Unavailable.Reason.TIMEOUT, isDefinite, why);
        }
        if (result instanceof Result.Got(var _, Response.Refused(var refusal))) {
            throw new RefusedException(refusal);
        }
        return result;
    }

    private Response answer(Ask what) {
        return ((Result.Got) ask(what)).response();
    }

    private List<KeyValue> keys(Ask read) {
        return ((Response.Ranged) answer(read)).keyValues();
    }

    private static Operation.Range limited(KeyRange range, long revision, long limit) {
        var all = Operation.Range.of(range);
        return new Operation.Range(range, revision, limit, all.order(), all.target(), false, false, 0, 0, 0, 0);
    }

    @Override
    public Transaction begin(IsolationLevel level) {
        var begun = (Result.Revision) ask(new Ask.Begin(level == IsolationLevel.STRICT));
        var id = new TransactionId(
                environment.random().nextLong(), environment.random().nextLong());
        return new Transaction(backend, id, level, begun.revision());
    }

    @Override
    public <T> T run(IsolationLevel level, Function<Transaction, T> body) {
        return retries(level).run(body).result();
    }

    private Retries retries(IsolationLevel level) {
        return new Retries(
                () -> begin(level),
                environment.random(),
                nanos -> strand.get().await(done -> environment.after(nanos, "pause", () -> done.accept(true))));
    }

    @Override
    public Optional<KeyValue> get(Bytes key) {
        return range(KeyRange.of(key), 0).stream().findFirst();
    }

    @Override
    public List<KeyValue> range(KeyRange range, int limit) {
        return keys(new Ask.ReadLatest(limited(range, /* revision= */ 0, limit)));
    }

    @Override
    public List<KeyValue> rangeAt(long revision, KeyRange range, int limit) {
        return catchingUp(() -> backend.read(range, revision, limit));
    }

    @Override
    public long modRevisionAt(long revision, Bytes key) {
        Result result = query(view -> new Result.Revision(KeyspaceReads.modRevision(view, key, revision)));
        return ((Result.Revision) result).revision();
    }

    @Override
    public Optional<Boolean> isUnchanged(List<KeyRange> ranges, long since, long through) {
        Result result = query(view -> new Result.Unchanged(view.isUnchanged(ranges, since, through)));
        return Optional.of(((Result.Unchanged) result).isUnchanged());
    }

    private Result query(Function<KeyspaceView, Result> read) {
        return catchingUp(() -> ask(new Ask.Query(view -> {
            try {
                return read.apply(view);
            } catch (RefusedException refused) {
                return new Result.Got(view.revision(), new Response.Refused(refused.refusal()));
            }
        })));
    }

    /** Reads at a revision that the member may not have applied yet, as the grant of a lock can name one. */
    private <T> T catchingUp(Supplier<T> read) {
        try {
            return read.get();
        } catch (RefusedException refused) {
            if (!(refused.refusal() instanceof Refusal.FutureRevision)) {
                throw refused;
            }
            ask(new Ask.Begin(/* isStrict= */ true));
            return read.get();
        }
    }

    @Override
    public LockReply lock(LockCall call) {
        return ((Result.Locked) ask(new Ask.Lock(call))).reply();
    }

    @Override
    public long put(Bytes key, Bytes value, long lease) {
        return retries(IsolationLevel.SERIALIZABLE)
                .run(transaction -> {
                    transaction.put(key, value, lease);
                    return key;
                })
                .revision();
    }

    @Override
    public long delete(KeyRange range) {
        var delete = new Operation.DeleteRange(range, /* previous= */ false);
        return ((Response.Deleted) answer(new Ask.Submit(new Command.Execute(delete)))).count();
    }

    @Override
    public Subscription watch(WatchRequest request) {
        return member.watch(request);
    }

    @Override
    public LeaseHold lease(Duration ttl) {
        long sentNanos = environment.nanoTime();
        long id = environment.random().nextLong(1, Long.MAX_VALUE);
        var granted = (Response.LeaseGranted) answer(new Ask.Submit(new Command.GrantLease(id, ttl.toSeconds())));
        return new SimulatedLease(environment, granted, sentNanos, then -> keepAlive(id, then), () -> revoke(id));
    }

    private void keepAlive(long lease, Consumer<OptionalLong> then) {
        member.ask(
                new Ask.KeepAlive(lease),
                result -> then.accept(
                        result instanceof Result.TimeToLive(var seconds)
                                ? OptionalLong.of(seconds)
                                : OptionalLong.empty()));
    }

    private void revoke(long lease) {
        try {
            answer(new Ask.Submit(new Command.RevokeLease(lease)));
        } catch (Unavailable | RefusedException _) {
            // It expires by itself, or has already.
        }
    }

    @Override
    public void compact(long revision) {
        answer(new Ask.Submit(new Command.Compact(revision)));
    }

    @Override
    public void close() {}

    private final class Backend implements TransactionBackend {
        @Override
        public long revision() {
            return ((Result.Revision) ask(new Ask.Begin(/* isStrict= */ false))).revision();
        }

        @Override
        public List<KeyValue> read(KeyRange range, long revision, long limit) {
            return keys(new Ask.Read(limited(range, revision, limit)));
        }

        @Override
        public CommitOutcome commit(Command.Commit commit) {
            return ((Response.Ended) answer(new Ask.Submit(commit))).outcome();
        }
    }
}
