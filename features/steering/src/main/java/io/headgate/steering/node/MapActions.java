package io.headgate.steering.node;

import io.headgate.admin.AdminServer.Refused;
import io.headgate.base.ErrorText;
import io.headgate.dns.measured.MeasuredMap;
import io.headgate.steering.status.SteeringRoutes.MapActionResult;
import io.headgate.steering.store.MapCopy;
import io.headgate.steering.store.MapHead;
import io.headgate.steering.store.MapRepository;
import io.headgate.steering.store.MapVersion;
import io.headgate.steering.store.StoredMapHead;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The changes that operators make to one measured map. They need the store, but no leader. Each throws {@link Refused}
 * if it has changed nothing.
 *
 * @param own the map on this node
 * @param by the operator
 */
record MapActions(MapRepository repository, ServedMap own, String by) {
    /** The leader publishes at most once per period, so a further attempt rarely loses too. */
    private static final int ATTEMPTS = 5;

    /** Freezes or unfreezes the map. Doing that again changes nothing. */
    MapActionResult setFrozen(boolean isFrozen) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            StoredMapHead stored = repository.head();
            MapHead head = readable(stored);
            if ((head.freeze() != null) == isFrozen) {
                return result(head, isFrozen ? "was already frozen" : "is not frozen");
            }
            var next = MapHead.of(head.version(), isFrozen ? new MapHead.Freeze(by, MapPublisher.now()) : null);
            if (repository.setFreeze(stored, next)) {
                return result(
                        next,
                        isFrozen
                                ? "is frozen at version " + head.version().number()
                                : "follows its measurements again");
            }
        }
        throw busy();
    }

    /**
     * Publishes an earlier content as a new version, and freezes the map.
     *
     * @param number 0 for the fallback map alone; null for the version before the newest content
     */
    MapActionResult rollBack(@Nullable Long number) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            StoredMapHead stored = repository.head();
            List<MapVersion> history = repository.history();
            MapVersion source = source(number == null ? previous(readable(stored), history) : number, history);
            MeasuredMap content = read(source);
            Instant now = MapPublisher.now();
            String what = source.number() == 0 ? "the fallback map" : "version " + source.number();
            var version = new MapVersion(
                    repository.nextNumber(stored, own.copy().version()),
                    now,
                    by,
                    isShadow(),
                    MapEntryListing.movedShare(own.scope(), own.shownMap(), content),
                    "rolled back to " + what,
                    source.number(),
                    source.content());
            var next = MapHead.of(version, new MapHead.Freeze(by, now));
            if (repository.rollBack(stored, next)) {
                return result(next, "is rolled back to " + what + " as version " + version.number() + ", and frozen");
            }
        }
        throw busy();
    }

    private boolean isShadow() {
        return own.scope().config().isShadow();
    }

    /** A repeated rollback goes further back, rather than returning to what the first has replaced. */
    private long previous(MapHead head, List<MapVersion> history) {
        MapVersion newest = head.version();
        long current = Objects.requireNonNullElse(newest.restores(), newest.number());
        if (current == 0 || newest.isShadow() != isShadow()) {
            throw new Refused(
                    409, "map " + name() + " has only its fallback map, so there is nothing to undo", List.of());
        }
        return history.stream()
                .filter(version -> version.number() < current && version.isShadow() == isShadow())
                .map(MapVersion::number)
                .findFirst()
                .orElse(0L);
    }

    private MapVersion source(long number, List<MapVersion> history) {
        if (number == 0) {
            return MapVersion.NONE;
        }
        MapVersion found = history.stream()
                .filter(version -> version.number() == number)
                .findFirst()
                .orElseThrow(() -> new Refused(
                        404,
                        "map " + name() + " has no version " + number,
                        List.of("0 for the fallback map"
                                + (history.isEmpty()
                                        ? ""
                                        : ", or " + history.getLast().number() + ".."
                                                + history.getFirst().number()))));
        if (found.isShadow() != isShadow()) {
            throw new Refused(
                    409,
                    "version " + number + " of map " + name()
                            + (isShadow()
                                    ? " cannot be used while the map is in shadow mode"
                                    : " was computed in shadow mode, so it is never served"),
                    List.of());
        }
        return found;
    }

    private MeasuredMap read(MapVersion source) {
        try {
            return MapCopy.NONE
                    .advance(MapHead.of(source, /* freeze= */ null), repository::chunk)
                    .map();
        } catch (IOException e) {
            throw new Refused(
                    409,
                    "version " + source.number() + " of map " + name() + " is unreadable: " + ErrorText.of(e),
                    List.of());
        }
    }

    /** Writing an empty head in place of a lost one would take the map from every node. */
    private MapHead readable(StoredMapHead stored) {
        MapHead head = stored.head();
        if (head == null && (stored.problem() != null || !own.copy().head().equals(MapHead.NONE))) {
            throw new Refused(
                    409,
                    "cannot read the newest version of map " + name() + ": "
                            + Objects.requireNonNullElse(stored.problem(), "the store has lost it")
                            + ". Wait for the leader to repair it, or name a version to roll back to",
                    List.of());
        }
        return head == null ? MapHead.NONE : head;
    }

    private String name() {
        return own.scope().name();
    }

    private MapActionResult result(MapHead head, String state) {
        return new MapActionResult(
                name(), head.version().number(), head.freeze() != null, "map " + name() + " " + state);
    }

    private Refused busy() {
        return new Refused(409, "map " + name() + " changed during every attempt. Try again", List.of());
    }
}
