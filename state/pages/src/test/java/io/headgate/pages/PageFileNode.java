package io.headgate.pages;

import io.headgate.disk.DiskException;
import io.headgate.disk.DiskFile;
import io.headgate.disk.SyncOutcome;
import io.headgate.pages.PageFile.CommitResult;
import io.headgate.simulation.Node;
import io.headgate.simulation.NodeEnvironment;
import io.headgate.simulation.Probes;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node that uses a page file as a member does: it edits, and meanwhile merges, commits, trims and reads in tasks that
 * take a random time. A message is the seed of an edit.
 */
final class PageFileNode implements Node<Long>, DiskWorker {
    private static final String NAME = "pages";
    private static final String RENAMED = "pages-renamed";
    private static final long TASK_NANOS = 500_000;
    private static final long SLOW_READ_NANOS = 30_000_000;
    private static final long RETRY_NANOS = 20_000_000;
    private static final int LOST_WRITE_ODDS = 60;

    private final NodeEnvironment<Long> environment;
    private final CommitOracle oracle;
    private final Probes probes;
    private final PageSettings settings;

    /** Both are null until the file is open. */
    private @Nullable PageFile file;

    private @Nullable PageSnapshot current;

    /** Copied before each change. */
    private TreesModel model = new TreesModel();

    private boolean isDirty;
    private boolean isCheckpointing;
    private int commits;

    PageFileNode(NodeEnvironment<Long> environment, CommitOracle oracle) {
        this.environment = environment;
        this.oracle = oracle;
        probes = environment.probes();
        settings = new PageSettings(
                environment.random().nextBoolean() ? 0 : 100_000,
                environment.random().nextBoolean() ? 20_000 : 1 << 20);
    }

    boolean isSettled() {
        return file != null && !isDirty && !isCheckpointing && !file.canShrink();
    }

    private PageFile file() {
        return Objects.requireNonNull(file);
    }

    private PageSnapshot current() {
        return Objects.requireNonNull(current);
    }

    @Override
    public void start() {
        if (environment.disk().exists(NAME)) {
            environment.disk().rename(NAME, RENAMED);
        } else if (!environment.disk().exists(RENAMED)) {
            environment.disk().create(RENAMED);
        }
        // A failed sync of a directory is not repeated, so the name is written again.
        environment.disk().rename(RENAMED, NAME);
        environment.disk().sync(outcome -> {
            if (outcome != SyncOutcome.DURABLE) {
                environment.halt("the directory's sync failed");
            }
            guarded(this::open);
        });
    }

    private void open() {
        DiskFile disk = new UnreliableFile(environment.disk().openConcurrent(NAME), this::losesWrite);
        Optional<PageFile.Opened> found = PageFile.open(disk, settings);
        model = oracle.opened(found.map(opened -> opened.metadata().getInt(0)).orElse(-1), probes);
        if (found.isEmpty()) {
            disk.truncate(0);
            serve(PageFile.create(disk, settings));
            return;
        }
        check(found.get().snapshot(), model);
        PageVerifier.verify(disk, _ -> {}).orElseThrow().problems().stream()
                .filter(problem -> !oracle.corrupts && !problem.hasIntactCopy())
                .forEach(problem -> probes.always(false, "the verifier accepts the file", problem::toString));
        found.get().file().confirm(result -> {
            if (result != CommitResult.DURABLE) {
                environment.halt("confirm: " + result);
            }
            oracle.reportDurable(found.get().metadata().getInt(0));
            serve(found.get());
        });
    }

    private boolean losesWrite() {
        boolean loses = oracle.corrupts && environment.random().nextInt(LOST_WRITE_ODDS) == 0;
        probes.sometimes(loses, "a write is lost");
        return loses;
    }

    private void serve(PageFile.Opened opened) {
        file = opened.file();
        current = opened.snapshot();
        checkpoint();
    }

    @Override
    public void receive(int from, Long seed) {
        if (file != null) {
            guarded(() -> edit(new SplittableRandom(seed ^ oracle.nextStamp())));
        }
    }

    private void edit(SplittableRandom random) {
        model = model.copy();
        try (PageEditor editor = current().edit(PageAccess.BLOCKING)) {
            EntryShape shape = random.nextInt(4) == 0 ? EntryShape.OVERFLOWING : EntryShape.TYPICAL;
            shape.edit(editor, model, oracle.nextStamp(), random, editor::spillIfFull);
            replace(editor.snapshot());
        }
        isDirty = true;
        if (random.nextInt(3) == 0) {
            readSlowly();
        }
        checkpoint();
    }

    private void replace(PageSnapshot next) {
        current().close();
        current = next;
    }

    private PageSnapshot retainCurrent() {
        probes.always(current().tryRetain(), "the newest snapshot is open");
        return current();
    }

    private void readSlowly() {
        PageSnapshot snapshot = retainCurrent();
        TreesModel expected = model;
        int commitsBefore = commits;
        later(SLOW_READ_NANOS, "slow read", () -> {
            check(snapshot, expected);
            snapshot.close();
            probes.sometimes(commits > commitsBefore, "a read outlasts a commit");
            checkpoint();
        });
    }

    private void check(PageSnapshot snapshot, TreesModel expected) {
        probes.always(expected.matches(snapshot.reader(PageAccess.BLOCKING)), "reads return what was written");
    }

    private void checkpoint() {
        if (isCheckpointing || isSettled()) {
            return;
        }
        isCheckpointing = true;
        isDirty = false;
        PageSnapshot earlier = retainCurrent();
        TreesModel contents = model;
        offload(() -> merge(earlier), result -> {
            result.ifPresent(merged -> replace(current().rebase(earlier, merged)));
            earlier.close();
            result.ifPresentOrElse(merged -> commit(merged, contents), this::retry);
        });
    }

    private Optional<PageSnapshot> merge(PageSnapshot snapshot) {
        try {
            return Optional.of(snapshot.merge());
        } catch (DiskException _) {
            probes.reachable("a merge finds the disk full");
            return Optional.empty();
        }
    }

    private void commit(PageSnapshot merged, TreesModel contents) {
        int commit = oracle.begin(contents);
        file().commit(merged, ByteBuffer.allocate(Integer.BYTES).putInt(commit).array(), this, result -> {
            merged.close();
            switch (result) {
                case SYNC_FAILED -> environment.halt("a sync failed");
                case DISK_FULL -> retry();
                case DURABLE -> {
                    oracle.reportDurable(commit);
                    commits++;
                    later(TASK_NANOS, "trim", this::trim);
                }
            }
        });
    }

    private void trim() {
        long before = file().statistics().fileBytes();
        file().trim(current());
        probes.sometimes(file().statistics().fileBytes() < before, "the file shrinks");
        isCheckpointing = false;
        checkpoint();
    }

    private void retry() {
        isDirty = true;
        later(RETRY_NANOS, "retry", this::trim);
    }

    @Override
    public <T> void offload(Supplier<T> task, Consumer<T> completion) {
        later(TASK_NANOS, "task", () -> {
            T result = task.get();
            later(TASK_NANOS, "completion", () -> completion.accept(result));
        });
    }

    private void later(long maxDelayNanos, String name, Runnable task) {
        environment.after(environment.random().nextLong(maxDelayNanos), name, () -> guarded(task));
    }

    /** Runs a task. If it finds damage, the node starts again with an empty file. */
    private void guarded(Runnable task) {
        try {
            task.run();
        } catch (DamagedPageException damage) {
            probes.always(oracle.corrupts, "an intact disk has no damaged page", damage::toString);
            probes.reachable("damage is detected");
            environment.disk().delete(NAME);
            environment.halt("a page is damaged");
        }
    }
}
