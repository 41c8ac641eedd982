package io.headgate.fleet.config;

import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.configuration.yaml.YamlNode.Member;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlNode.ScalarKind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads and edits the drain state in a site's object of the shared configuration. It is the only part that operators
 * and controllers set at run time, so applying a file that does not mention it leaves it unchanged. Stateless.
 */
public final class SiteDrainState {
    private static final String DRAIN = "drain";
    private static final String SHARE = "share";
    private static final String FOR = "for";

    private SiteDrainState() {}

    static boolean isSite(ConfigObjectId id) {
        return id.kind().equals("sites") && !id.name().isEmpty();
    }

    /** Whether it is given up, as {@link SiteDrain#isWhole} has it. */
    public static boolean isDrained(YamlNode site) {
        Member drain = drain(site);
        return drain != null
                && !(drain.value() instanceof Mapping how
                        && (how.members().containsKey(SHARE) || how.members().containsKey(FOR)));
    }

    /** Whether it is said there, either way. */
    static boolean isIn(Member site) {
        return site.value() instanceof Mapping object && object.members().containsKey(DRAIN);
    }

    /** Null: it is not drained. */
    private static @Nullable Member drain(YamlNode site) {
        Member drain = site instanceof Mapping object ? object.members().get(DRAIN) : null;
        boolean isSo = drain != null
                && (drain.value() instanceof Mapping
                        || (drain.value() instanceof Scalar flag && flag.text().equalsIgnoreCase("true")));
        return isSo ? drain : null;
    }

    /** Whether both are drained in the same way, or neither is. */
    public static boolean areDrainedAlike(Member one, Member other) {
        return Objects.equals(plain(drain(one.value())), plain(drain(other.value())));
    }

    /** {@code to}, with what is said of it in {@code from}. */
    static Member carried(Member from, Member to) {
        return with(from.value() instanceof Mapping object ? object.members().get(DRAIN) : null, to);
    }

    /** What an author has written of a site. */
    static @Nullable Object withoutState(Member site) {
        return ConfigObjects.plain(with(null, site).value());
    }

    private static @Nullable Object plain(@Nullable Member drain) {
        return drain == null ? null : ConfigObjects.plain(drain.value());
    }

    /** A site that is drained in this way; null: that is not. */
    static Member drained(@Nullable SiteDrain how, Member site) {
        return with(how == null ? null : new Member(site.keyAt(), node(site.keyAt(), how)), site);
    }

    private static Member with(@Nullable Member drain, Member site) {
        if (!(site.value() instanceof Mapping object)) {
            return site; // whoever reads it refuses it
        }
        var members = new LinkedHashMap<>(object.members());
        if (drain == null) {
            members.remove(DRAIN);
        } else {
            members.put(DRAIN, drain);
        }
        return new Member(site.keyAt(), new Mapping(object.at(), members));
    }

    /** As {@link io.headgate.configuration.model.SiteConfig} is read. */
    private static YamlNode node(SourcePosition at, SiteDrain drain) {
        if (drain.over().isZero() && drain.isWhole()) {
            return new Scalar(at, ScalarKind.BOOLEAN, "true", -1);
        }
        var members = new LinkedHashMap<String, Member>();
        if (!drain.over().isZero() || drain.lasting() != null) {
            members.put("since", new Member(at, text(at, drain.since().toString())));
        }
        if (!drain.over().isZero()) {
            members.put("over", new Member(at, text(at, DurationBounds.format(drain.over()))));
        }
        if (drain.percent() < 100) {
            members.put(SHARE, new Member(at, text(at, drain.percent() + "%")));
        }
        if (drain.lasting() != null) {
            members.put(FOR, new Member(at, text(at, DurationBounds.format(drain.lasting()))));
        }
        return new Mapping(at, members);
    }

    private static Scalar text(SourcePosition at, String text) {
        return new Scalar(at, ScalarKind.TEXT, text, -1);
    }

    /** Returns the warning for a file that does not set {@code drain} on a drained site. */
    static ConfigProblem staysDrained(ConfigObjectId id, Member written) {
        return warning(
                id,
                written,
                "the site stays drained because the file does not set drain. To undrain it, run headgate"
                        + " undrain site " + id.name() + " or set drain: false.");
    }

    /** Returns the warning for a rollback to a revision from before the site's current drain. */
    static ConfigProblem staysDrainedAfterRollback(ConfigObjectId id, Member restored) {
        return warning(
                id,
                restored,
                "the site stays drained because a rollback does not change drains. To undrain it, run headgate"
                        + " undrain site " + id.name() + ".");
    }

    private static ConfigProblem warning(ConfigObjectId id, Member site, String message) {
        return new ConfigProblem(
                ConfigProblem.Severity.WARNING,
                ConfigProblem.Kind.VALUE,
                site.keyAt(),
                "sites." + id.name(),
                message,
                List.of());
    }
}
