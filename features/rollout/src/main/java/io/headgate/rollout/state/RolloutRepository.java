package io.headgate.rollout.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.Attempt;
import io.headgate.base.Json;
import io.headgate.fleet.config.Candidate;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.store.UnparsableRecordException;
import io.headgate.store.AbortedException;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import io.headgate.store.Unavailable;
import java.io.ByteArrayOutputStream;
import java.io.Serial;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads and writes rollouts, their candidates and the nodes' reports on them. Thread-safe; blocks. */
public final class RolloutRepository {
    private static final Bytes LATEST = Bytes.of(ConfigRepository.ROLLOUT_ROOT + "latest");
    private static final String CANDIDATES = "/headgate/config/candidate/";
    private static final String ANALYSES = "/headgate/config/analysis/";

    /** Fits into one request to etcd. */
    private static final int PART_BYTES = 512 << 10;

    private final Store store;

    public RolloutRepository(Store store) {
        this.store = store;
    }

    /** Thrown when another writer has changed the rollout first. Nothing was written. */
    public static final class SupersededException extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;

        private SupersededException() {
            super("the rollout has changed in the meantime", null, false, false);
        }
    }

    /**
     * Returns the running or last rollout.
     *
     * @throws UnparsableRecordException if its record is damaged
     */
    public Optional<Rollout> latest() {
        return store.get(LATEST).map(RolloutRepository::parse);
    }

    private static Rollout parse(KeyValue stored) {
        return UnparsableRecordException.parse(stored, value -> Json.read(value.toArray(), Rollout.class));
    }

    /**
     * Makes a transaction's commit conditional on the latest rollout.
     *
     * @param expected null if there has been none
     * @throws SupersededException if it is another already
     */
    public static void require(Transaction transaction, @Nullable Rollout expected) {
        if (!Objects.equals(
                transaction.get(LATEST).map(RolloutRepository::parse).orElse(null), expected)) {
            throw new SupersededException();
        }
    }

    /** Returns the key and value that make this the latest rollout. */
    public static Map<Bytes, Bytes> entry(Rollout rollout) {
        return Map.of(LATEST, Bytes.of(Json.line(rollout)));
    }

    /**
     * Stores a candidate, and then its rollout.
     *
     * @throws SupersededException if {@code previous} is no longer the latest rollout
     */
    public void start(@Nullable Rollout previous, Rollout rollout, Candidate candidate) {
        byte[] json = Json.line(candidate).getBytes(UTF_8);
        for (int from = 0; from < json.length; from += PART_BYTES) {
            store.put(
                    part(rollout, from / PART_BYTES),
                    Bytes.wrap(Arrays.copyOfRange(json, from, Math.min(json.length, from + PART_BYTES))));
        }
        try {
            replace(previous, rollout, _ -> {});
        } catch (SupersededException lost) {
            store.delete(KeyRange.prefix(Bytes.of(batch(rollout))));
            throw lost;
        }
    }

    /**
     * Replaces the latest rollout.
     *
     * @param fence runs in the transaction, and throws to prevent it
     * @throws SupersededException if {@code current} is no longer the latest rollout
     */
    public void replace(@Nullable Rollout current, Rollout next, Consumer<Transaction> fence) {
        boolean _ = store.run(IsolationLevel.STRICT, transaction -> {
            fence.accept(transaction);
            require(transaction, current);
            entry(next).forEach(transaction::put);
            return true;
        });
        if (!next.running()) {
            deleteCandidates(next);
        }
    }

    /** Deletes the candidates of a finished rollout and of earlier ones, including those that never started. */
    public void deleteCandidates(Rollout finished) {
        try {
            store.delete(new KeyRange(Bytes.of(CANDIDATES), Bytes.of(CANDIDATES + digits(finished.number() + 1))));
        } catch (Unavailable | AbortedException | RefusedException _) {
            // The rollout has ended regardless, and the end of the next one deletes these too.
        }
    }

    private static String digits(long number) {
        return String.format(Locale.ROOT, "%010d", number);
    }

    private static String batch(Rollout rollout) {
        return CANDIDATES + digits(rollout.number()) + "/" + rollout.id() + "/";
    }

    private static Bytes part(Rollout rollout, int index) {
        return Bytes.of(batch(rollout) + digits(index));
    }

    /** Returns a rollout's candidate; empty if it has been deleted or is damaged. */
    public Optional<Candidate> candidate(Rollout rollout) {
        var json = new ByteArrayOutputStream();
        for (int index = 0; json.size() == index * PART_BYTES; index++) {
            store.get(part(rollout, index))
                    .ifPresent(found -> json.writeBytes(found.value().toArray()));
        }
        return Attempt.at(() -> Json.read(json.toByteArray(), Candidate.class))
                        instanceof Attempt.Made<Candidate>(var candidate)
                ? Optional.ofNullable(candidate)
                : Optional.empty();
    }

    /** Publishes a node's report under its lease. */
    public void publish(NodeAnalysis analysis, long lease) {
        store.put(Bytes.of(ANALYSES + analysis.node()), Bytes.of(Json.line(analysis)), lease);
    }

    /** Deletes a node's report. */
    public void withdraw(String node) {
        store.delete(KeyRange.of(Bytes.of(ANALYSES + node)));
    }

    /** Returns the running nodes' reports on a rollout, sorted by name. Skips unparsable ones. */
    public List<NodeAnalysis> analyses(Rollout rollout) {
        return store.range(KeyRange.prefix(Bytes.of(ANALYSES)), 0).stream()
                .flatMap(found ->
                        UnparsableRecordException.tryParse(
                                found, value -> Json.read(value.toArray(), NodeAnalysis.class))
                                .stream())
                .filter(analysis -> analysis.rollout().equals(rollout.id()))
                .toList();
    }
}
