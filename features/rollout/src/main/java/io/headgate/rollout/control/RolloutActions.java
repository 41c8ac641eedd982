package io.headgate.rollout.control;

import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.fleet.config.Candidate;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.store.UnparsableRecordException;
import io.headgate.rollout.state.Rollout;
import io.headgate.rollout.state.RolloutProgress;
import io.headgate.rollout.state.RolloutProgress.Mode;
import io.headgate.rollout.state.RolloutRepository;
import io.headgate.rollout.state.RolloutRepository.SupersededException;
import io.headgate.rollout.state.RolloutResult;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The changes that operators make to the running rollout. Each returns its new state, and throws
 * {@link ConfigRejectedException} if none is running. Thread-safe; blocks.
 */
public final class RolloutActions {
    private final Store store;
    private final RolloutRepository repository;

    public RolloutActions(Store store) {
        this.store = store;
        repository = new RolloutRepository(store);
    }

    /** Keeps the rollout in its current stage. */
    public Rollout pause() {
        return change(
                rollout -> replace(rollout, rollout.with(rollout.progress().with(Mode.PAUSED))));
    }

    /** Resumes a paused rollout, or else ends its current stage. */
    public Rollout advance() {
        return change(rollout -> {
            Mode next = rollout.progress().mode() == Mode.PAUSED ? Mode.AUTOMATIC : Mode.SKIPPING;
            return replace(rollout, rollout.with(rollout.progress().with(next)));
        });
    }

    /** Promotes the candidate without the remaining stages. */
    public Rollout promote(String operator, Instant now) {
        return change(rollout ->
                promote(rollout, rollout.progress(), operator + " skipped the remaining stages", now, _ -> {}));
    }

    /** Returns all nodes to the stable revision. */
    public Rollout abort(String reason, Instant now) {
        return change(rollout -> replace(rollout, rollout.ended(RolloutResult.aborted(reason, now))));
    }

    /** Aborts the running rollout, if there is one and it meets the condition. Returns it if it was aborted. */
    public Optional<Rollout> abortIf(Predicate<Rollout> condition, String reason, Instant now) {
        while (true) {
            try {
                return repository
                        .latest()
                        .filter(rollout -> rollout.running() && condition.test(rollout))
                        .map(rollout -> replace(rollout, rollout.ended(RolloutResult.aborted(reason, now))));
            } catch (SupersededException _) {
                // The controller has advanced it.
            } catch (UnparsableRecordException _) {
                // No node serves the candidate of a rollout that it cannot read.
                return Optional.empty();
            }
        }
    }

    private Rollout replace(Rollout current, Rollout next) {
        repository.replace(current, next, _ -> {});
        return next;
    }

    private Rollout change(UnaryOperator<Rollout> change) {
        while (true) {
            Optional<Rollout> latest = repository.latest();
            Rollout rollout = latest.filter(Rollout::running)
                    .orElseThrow(() -> new ConfigRejectedException(List.of("no rollout is running"
                            + latest.map(last -> "; " + last.words()).orElse(""))));
            try {
                return change.apply(rollout);
            } catch (SupersededException _) {
                // The controller has advanced or ended it.
            }
        }
    }

    /** Commits the candidate as a revision, and ends the rollout in the same transaction. */
    Rollout promote(Rollout rollout, RolloutProgress last, String reason, Instant now, Consumer<Transaction> fence) {
        var shared = new ConfigRepository(store);
        ConfigRepository fenced =
                shared.fencedBy(fence.andThen(transaction -> RolloutRepository.require(transaction, rollout)));
        String time = RolloutResult.timeOf(now);
        LongFunction<Rollout> promoted = revision -> rollout.with(last)
                .ended(new RolloutResult(RolloutResult.Kind.PROMOTED, reason, List.of(), revision, time));
        ConfigEditor.Attribution author = rollout.request().attribution();
        ConfigRevision revision = editor(fenced)
                .promote(
                        candidate(rollout),
                        rollout.request().force(),
                        new ConfigEditor.Attribution(time, author.author(), author.message()),
                        number -> RolloutRepository.entry(promoted.apply(number)))
                .after();
        repository.deleteCandidates(rollout);
        shared.collectGarbage(revision);
        return promoted.apply(revision.number());
    }

    /** @throws ConfigRejectedException if the candidate conflicts with the newest revision, or is invalid with it */
    void revalidate(Rollout rollout) {
        var _ = editor(new ConfigRepository(store))
                .previewPromotion(candidate(rollout), rollout.request().force());
    }

    private Candidate candidate(Rollout rollout) {
        return repository
                .candidate(rollout)
                .orElseThrow(() -> new ConfigRejectedException(List.of("its objects are no longer in the store")));
    }

    private static ConfigEditor editor(ConfigRepository shared) {
        return new ConfigEditor(shared, ConfigFiles.elsewhere(Path.of("").toAbsolutePath()));
    }
}
