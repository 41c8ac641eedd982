package io.headgate.kubernetes.ingress.annotations;

import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.CANARY;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.PREFIX;

import io.headgate.kubernetes.cluster.ClusterObject;
import io.headgate.kubernetes.translation.ObjectNotice;
import io.headgate.kubernetes.translation.ObjectNotice.Severity;
import io.headgate.kubernetes.values.InvalidObjectException;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the annotations of one Ingress, and collects their problems. Used for one Ingress, by one thread. */
final class AnnotationReader {
    static final String OWN_PREFIX = "headgate.io/";
    static final String LIMITS = OWN_PREFIX + "limits";
    static final String ISSUER = OWN_PREFIX + "issuer";

    /** An Ingress can have thousands of annotations, and each notice becomes an Event. */
    private static final int MAX_NOTICES = 64;

    private static final String INVALID = "InvalidAnnotation";
    private static final String UNSUPPORTED = "UnsupportedAnnotation";
    private static final String IGNORED = "IgnoredAnnotation";

    private final ClusterObject ingress;
    private final Map<String, String> annotations;
    private final Set<String> ignoredAnnotations;
    private final Set<ObjectNotice> notices = new LinkedHashSet<>();
    private final Set<NginxAnnotation> requested = EnumSet.noneOf(NginxAnnotation.class);
    private final Set<String> blocking = new HashSet<>();

    AnnotationReader(ClusterObject ingress, Set<String> ignoredAnnotations) {
        this(ingress, ingress.annotations(), ignoredAnnotations);
    }

    private AnnotationReader(ClusterObject ingress, Map<String, String> annotations, Set<String> ignoredAnnotations) {
        this.ingress = ingress;
        this.annotations = annotations;
        this.ignoredAnnotations = ignoredAnnotations;
    }

    /** Returns a reader that yields the default of every annotation. */
    AnnotationReader withoutAnnotations() {
        return new AnnotationReader(ingress, Map.of(), ignoredAnnotations);
    }

    ClusterObject ingress() {
        return ingress;
    }

    /** Returns the name of one of the Ingress's limits or authenticators. {@code suffix} has no dot. */
    String objectName(String suffix) {
        return "ingress." + ingress.namespace() + "." + ingress.key().name() + "." + suffix;
    }

    boolean isBlocked() {
        return !blocking.isEmpty();
    }

    boolean isBlockedBy(NginxAnnotation annotation) {
        return blocking.contains(fullName(annotation));
    }

    List<ObjectNotice> notices() {
        return notices.stream()
                .sorted(Comparator.comparing(ObjectNotice::severity).reversed())
                .limit(MAX_NOTICES)
                .toList();
    }

    /** Returns whether the annotation has a value. As in ingress-nginx, an empty one counts as absent. */
    boolean has(NginxAnnotation annotation) {
        return !annotations.getOrDefault(fullName(annotation), "").isBlank();
    }

    /** Returns whether the annotation is present, even if it is empty. */
    boolean hasKey(NginxAnnotation annotation) {
        return annotations.containsKey(fullName(annotation));
    }

    /** Returns the converted value, or null if the annotation is absent or invalid. */
    <T> @Nullable T read(NginxAnnotation annotation, Function<AnnotationValue, T> conversion) {
        requested.add(annotation);
        return has(annotation) ? require(annotation, conversion) : null;
    }

    <T> T read(NginxAnnotation annotation, T fallback, Function<AnnotationValue, T> conversion) {
        return Objects.requireNonNullElse(read(annotation, conversion), fallback);
    }

    /** Like {@link #read}, but converts an absent or empty annotation too, as the empty text. */
    <T> @Nullable T require(NginxAnnotation annotation, Function<AnnotationValue, T> conversion) {
        requested.add(annotation);
        return convert(fullName(annotation), annotation.support() == AnnotationSupport.ENFORCED, conversion);
    }

    boolean flag(NginxAnnotation annotation) {
        return read(annotation, false, AnnotationValue::flag);
    }

    /** Reads {@link #LIMITS} or {@link #ISSUER}. Returns null if it is absent or invalid. */
    <T> @Nullable T readOwn(String name, Function<AnnotationValue, T> conversion) {
        return annotations.getOrDefault(name, "").isBlank() ? null : convert(name, name.equals(LIMITS), conversion);
    }

    private <T> @Nullable T convert(String name, boolean blocks, Function<AnnotationValue, T> conversion) {
        String text = annotations.getOrDefault(name, "").strip();
        try {
            return conversion.apply(new AnnotationValue(name, text));
        } catch (InvalidObjectException e) {
            if (blocks) {
                block(name, INVALID, e.problem());
            } else {
                report(Severity.IGNORED, INVALID, name, sentence(e.problem()) + " It is ignored.");
            }
            return null;
        }
    }

    /** Blocks the Ingress because of a conflict between valid annotations. */
    void reject(NginxAnnotation annotation, String problem) {
        block(fullName(annotation), INVALID, problem);
    }

    /** Reports that a valid annotation does not have its whole effect. */
    void warn(NginxAnnotation annotation, String problem) {
        report(Severity.IGNORED, IGNORED, fullName(annotation), problem);
    }

    /** Reports the annotations that Headgate does not support. */
    void reportUnsupported() {
        new TreeMap<>(annotations).forEach((name, text) -> {
            if (name.startsWith(PREFIX)) {
                reportIfUnsupported(name, text.strip());
            } else if (name.startsWith(OWN_PREFIX) && !name.equals(LIMITS) && !name.equals(ISSUER)) {
                report(Severity.IGNORED, IGNORED, name, "unknown (expected: " + LIMITS + " or " + ISSUER + ")");
            }
        });
    }

    private void reportIfUnsupported(String name, String text) {
        NginxAnnotation annotation = NginxAnnotation.named(name.substring(PREFIX.length()));
        if (annotation == null) {
            block(name, UNSUPPORTED, "unknown annotation, which may restrict access. Correct or remove it");
        } else if (!text.isEmpty() && !text.equalsIgnoreCase(annotation.neutralValue())) {
            String description = annotation.description().replace("`", "");
            switch (annotation.support()) {
                case SUPPORTED, ENFORCED -> {}
                case IGNORABLE -> report(Severity.IGNORED, IGNORED, name, "ignored. " + description);
                case RESTRICTING -> block(name, UNSUPPORTED, "not supported. " + description);
            }
        }
    }

    /** Reports, in one notice, the annotations of a canary that have not been read. */
    void reportUnreadOfCanary() {
        List<String> unread = Stream.of(NginxAnnotation.values())
                .filter(annotation -> has(annotation) && !requested.contains(annotation))
                .map(NginxAnnotation::shortName)
                .toList();
        if (!unread.isEmpty()) {
            warn(
                    CANARY,
                    "a canary has the annotations of its main Ingress, so these are ignored: "
                            + String.join(", ", unread));
        }
    }

    private void block(String name, String reason, String problem) {
        String shortName = name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : name;
        if (ignoredAnnotations.contains(shortName)) {
            report(
                    Severity.IGNORED,
                    IGNORED,
                    name,
                    sentence(problem) + " It is ignored because of --ignore-annotation.");
        } else {
            blocking.add(name);
            report(Severity.REJECTED, reason, name, sentence(problem) + " The Ingress is blocked.");
        }
    }

    private void report(Severity severity, String reason, String name, String problem) {
        notices.add(new ObjectNotice(ingress.id(), severity, reason, name + ": " + problem));
    }

    private static String sentence(String problem) {
        return problem.endsWith(".") ? problem : problem + ".";
    }

    private static String fullName(NginxAnnotation annotation) {
        return PREFIX + annotation.shortName();
    }
}
