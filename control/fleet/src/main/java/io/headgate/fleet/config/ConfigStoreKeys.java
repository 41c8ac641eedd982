package io.headgate.fleet.config;

import io.headgate.base.Attempt;
import io.headgate.base.Json;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import java.util.Locale;
import java.util.Objects;

/** The store keys of the shared configuration; the package documentation describes their layout. Stateless. */
final class ConfigStoreKeys {
    /** All keys that Headgate writes. */
    static final KeyRange HEADGATE = KeyRange.prefix(Bytes.of("/headgate/"));

    /** The nodes' reports. */
    static final KeyRange NODES = KeyRange.prefix(Bytes.of("/headgate/node/"));

    static final String ROOT = "/headgate/config/";
    static final Bytes HEAD = Bytes.of(ROOT + "head");
    static final Bytes DEFAULT_POLICY = Bytes.of(ROOT + "default-policy");

    /** The keys that nodes watch. Object lists and batch markers sort before this range. */
    static final KeyRange WATCHED =
            new KeyRange(HEAD, KeyRange.prefix(Bytes.of(ROOT)).to());

    private static final String OBJECTS_ROOT = ROOT + "objects/";
    static final KeyRange OBJECTS = KeyRange.prefix(Bytes.of(OBJECTS_ROOT));

    /** The batches of carried files. They sort after all others, so that reading ahead never meets their values. */
    static final KeyRange FILES = KeyRange.prefix(Bytes.of(OBJECTS_ROOT + fileBatch("")));

    private static final String REVISIONS_ROOT = ROOT + "revisions/";
    static final KeyRange REVISIONS = KeyRange.prefix(Bytes.of(REVISIONS_ROOT));

    private static final String LISTS_ROOT = ROOT + "all/";
    private static final String BEGUN_ROOT = ROOT + "begun/";
    static final KeyRange BEGUN = KeyRange.prefix(Bytes.of(BEGUN_ROOT));

    private ConfigStoreKeys() {}

    /** Pads with zeros, so that keys sort in numeric order. */
    private static String digits(long number) {
        return String.format(Locale.ROOT, "%010d", number);
    }

    static Bytes revision(long number) {
        return Bytes.of(REVISIONS_ROOT + digits(number));
    }

    /** The number of the revision that is kept under a key. */
    static long revisionOf(Bytes key) {
        return number(key.text().substring(REVISIONS_ROOT.length()), " ");
    }

    /** Returns the keys of the revisions from {@code first} to {@code last} inclusive. */
    static KeyRange revisions(long first, long last) {
        return new KeyRange(revision(first), revision(last + 1));
    }

    static Bytes object(String batch, ConfigObjectId id) {
        return object(batch, id.toString());
    }

    static Bytes object(String batch, String id) {
        return Bytes.of(OBJECTS_ROOT + batch + "/" + id);
    }

    /** Returns the batch of the carried files that are written with a batch of other objects. */
    static String fileBatch(String batch) {
        return "files-" + batch;
    }

    /** Returns the keys of the batch that a key of an object is in. */
    static KeyRange batchOf(Bytes object) {
        String key = object.text();
        return KeyRange.prefix(Bytes.of(key.substring(0, key.indexOf('/', OBJECTS_ROOT.length()) + 1)));
    }

    /** A part of the list of a revision's objects. */
    static Bytes list(String id, int part) {
        return Bytes.of(LISTS_ROOT + id + "/" + digits(part));
    }

    /** The owners of a site's drains. */
    static Bytes drains(String site) {
        return Bytes.of(ROOT + "drains/" + site);
    }

    /** Returns the marker key of a batch that has been started but has no revision yet. */
    static Bytes begun(String batch) {
        return Bytes.of(BEGUN_ROOT + batch);
    }

    /** Returns the batch id in a {@link #begun} key. */
    static String batchBegun(Bytes key) {
        return key.text().substring(BEGUN_ROOT.length());
    }

    /**
     * Parses the number at the start of a text.
     *
     * @param end the separator that follows the number
     */
    static long number(String text, String end) {
        return number(text, end, text);
    }

    private static long number(String text, String end, String problem) {
        try {
            return Long.parseLong(text.split(end, 2)[0]);
        } catch (NumberFormatException _) {
            throw damaged(problem);
        }
    }

    /** Parses the revision number in the value of {@link #HEAD}. */
    static long headNumber(String head) {
        return number(head, " ", "cannot parse the value of " + HEAD.text());
    }

    /** Parses the JSON value of a key below {@link #ROOT}. The error does not suggest deleting it: others need it. */
    static <T> T parse(Bytes key, Bytes value, Class<T> type) {
        return switch (Attempt.at(() -> Objects.requireNonNull(Json.read(value.toArray(), type)))) {
            case Attempt.Made<T>(var parsed) -> parsed;
            case Attempt.Failed<T> _ -> throw damaged("cannot parse the value of " + key.text());
        };
    }

    /** Returns the error for keys below {@link #ROOT} that another program has modified or deleted. */
    static IllegalStateException damaged(String what) {
        return new IllegalStateException("the configuration in the store is corrupt: " + what
                + ". Make sure that only Headgate writes keys under " + ROOT);
    }

    static KeyRange objects(String batch) {
        return KeyRange.prefix(Bytes.of(OBJECTS_ROOT + batch + "/"));
    }

    static KeyRange lists(String id) {
        return KeyRange.prefix(Bytes.of(LISTS_ROOT + id + "/"));
    }
}
