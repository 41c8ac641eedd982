package io.headgate.events.machine;

import io.headgate.events.EventActivity;
import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStoreRejection;
import io.headgate.pages.PageEditor;
import io.headgate.pages.PageMiss;
import io.headgate.pages.PageReader;
import io.headgate.pages.TreeScan;
import java.util.Optional;

/**
 * Applies commands to the event store's trees, and runs queries on them. It keeps nothing between calls, and the same
 * commands with the same times give the same results and the same rows.
 */
public final class EventStateMachine {
    /** The trees from this one on belong to the event store. */
    public static final int FIRST_TREE = 8;

    /** Sums of times and durations do not overflow. */
    private static final long MAX_TIME_MILLIS = 1L << 60;

    private EventStateMachine() {}

    /**
     * Applies a command.
     *
     * @param timeMillis wall-clock time; it may be earlier than that of the previous command
     * @throws EventStoreRejection before the first write, so the editor remains usable
     * @throws PageMiss at any point: drop the editor, and repeat the command on a new one
     */
    @SuppressWarnings("unchecked") // each case returns the result type of its command
    public static <R> R apply(PageEditor editor, EventCommand<R> command, long timeMillis) {
        EventCommandChecks.check(command);
        var state = new EventStoreState(editor, Math.clamp(timeMillis, 0, MAX_TIME_MILLIS));
        state.advanceClock();
        Object result = execute(state, command);
        state.save();
        return (R) result;
    }

    private static Object execute(EventStoreState state, EventCommand<?> command) {
        return switch (command) {
            case EventCommand.Configure configure -> new CatalogReconciler(state).configure(configure);
            case EventCommand.Append append -> new EventAppender(state).append(append.publications());
            case EventCommand.ReportEnds report -> new CatalogCommands(state).reportEnds(report);
            case EventCommand.CreateSubscription create -> new CatalogCommands(state).create(create);
            case EventCommand.UpdateSubscription update -> new CatalogCommands(state).update(update);
            case EventCommand.RemoveSubscription remove -> new CatalogCommands(state).remove(remove);
            case EventCommand.RemoveTopic remove -> new CatalogCommands(state).remove(remove);
            case EventCommand.Rewind rewind -> new ReplayCommands(state).rewind(rewind);
            case EventCommand.RetryDeadLetters retry -> new ReplayCommands(state).retry(retry);
            case EventCommand.DiscardDeadLetters discard -> new ReplayCommands(state).discard(discard);
            case EventCommand.Join join -> new SenderTable(state).join(join);
            case EventCommand.Sync sync -> new SenderSync(state, sync).execute(SenderTable::entries);
            case EventCommand.BriefSync brief ->
                new SenderSync(state, brief.sync()).execute(senders -> senders.entriesFor(brief));
            case EventCommand.Leave leave -> new SenderTable(state).remove(leave.sender());
            case EventCommand.Reclaim _ -> EventReclaimer.reclaim(state);
            case EventCommand.TrackLog track -> new LineageTable(state).track(track);
            case EventCommand.RecordLoss loss -> new LossTable(state).record(loss);
            case EventCommand.AcknowledgeLoss acknowledge -> new LossTable(state).acknowledge(acknowledge);
            case EventCommand.TrackClock _ -> state.trackClock();
        };
    }

    /**
     * Runs a query. {@link EventQuery.AwaitActivity} returns at once.
     *
     * @throws EventStoreRejection if it is invalid, or names something that does not exist
     */
    @SuppressWarnings("unchecked") // each case returns the result type of its query
    public static <R> R query(PageReader reader, EventQuery<R> query) {
        return (R) run(read(reader), query);
    }

    private static Object run(EventStoreState state, EventQuery<?> query) {
        return switch (query) {
            case EventQuery.AwaitActivity await -> new CatalogQueries(state).activity(await.after());
            case EventQuery.ReadCatalog read -> new CatalogQueries(state).catalog(read.afterVersion());
            case EventQuery.FindSubscription find ->
                Optional.ofNullable(new SubscriptionTable(state).find(find.name()));
            case EventQuery.ReadEvents read -> new DeliveryQueries(state).readEvents(read);
            case EventQuery.FindEvent find -> new DeliveryQueries(state).findEvent(find);
            case EventQuery.FindOffsets find -> new DeliveryQueries(state).findOffsets(find);
            case EventQuery.ListWaitingKeys list -> new DeliveryQueries(state).listWaitingKeys(list);
            case EventQuery.ReadDue read -> new DeliveryQueries(state).readDue(read);
            case EventQuery.ReadKey read -> new DeliveryQueries(state).readKey(read);
            case EventQuery.ListDeliveries list -> new DeliveryQueries(state).listDeliveries(list);
            case EventQuery.FindDelivery find -> new DeliveryQueries(state).findDelivery(find);
            case EventQuery.ListProgress list -> new CatalogQueries(state).progress(list);
            case EventQuery.ReadUsage _ -> new CatalogQueries(state).usage(new SenderTable(state).entries());
            case EventQuery.ReadBriefUsage _ -> new CatalogQueries(state).usage(new SenderTable(state).oldest(1));
            case EventQuery.ReadLineage read -> new LineageTable(state).read(read.topic());
            case EventQuery.ListLosses list -> new LossTable(state).list(list);
        };
    }

    /** Returns {@link EventActivity#counter}. It reads one small row. */
    public static long activityCounter(PageReader reader) {
        return read(reader).activity;
    }

    /** Returns the bytes that the quota counts. It reads one small row. */
    public static long usedBytes(PageReader reader) {
        return read(reader).usedBytes();
    }

    /** Returns whether the store has rows that change what commands do, and that members before format 3 ignore. */
    public static boolean needsFormat3(PageReader reader) {
        return new EventRows(reader).scan(EventTree.TRACKING, TreeScan.ALL).next() != null;
    }

    private static EventStoreState read(PageReader reader) {
        return new EventStoreState(reader, /* nowMillis= */ 0);
    }
}
