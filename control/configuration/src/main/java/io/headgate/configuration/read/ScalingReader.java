package io.headgate.configuration.read;

import io.headgate.configuration.model.ScalingConfig;
import io.headgate.configuration.model.ScalingConfig.Actuator;
import io.headgate.configuration.model.ScalingConfig.Behavior;
import io.headgate.configuration.model.ScalingConfig.Metrics;
import io.headgate.configuration.model.ScalingConfig.Policy;
import io.headgate.configuration.model.ScalingConfig.Replica;
import io.headgate.configuration.model.ScalingConfig.ScaleToZero;
import io.headgate.configuration.model.ScalingConfig.UtilisationBand;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlNode.ScalarKind;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads a pool's autoscaling settings from the configuration. {@link ScalingValidator} does the checks that involve
 * pools and sites.
 */
final class ScalingReader {
    private static final String ADVISE = "advise";

    /** Class paths are long. */
    private static final TextRule WORD = new TextRule(
            Pattern.compile("[^\\x00]*"),
            65_536,
            "a command argument of at most 65536 characters, such as --port={port}");

    private static final TextRule KUBERNETES_NAME = new TextRule(
            Pattern.compile("[a-z0-9]([-a-z0-9.]*[a-z0-9])?"),
            253,
            "a Kubernetes name: lower-case letters, digits, - and .");

    private static final TextRule CONTEXT =
            new TextRule(Pattern.compile("\\P{Cntrl}+"), 1_024, "the name of a context in the kubeconfig");

    private static final Pattern CORES = Pattern.compile("([0-9]{1,6}(\\.[0-9]{1,3})?)(m?)");

    private static final TextRule BYTES =
            new TextRule(Pattern.compile("[1-9][0-9]{0,5}(MiB|GiB)"), 9, "a size such as 512MiB or 4GiB");

    private static final TextRule ADDRESS = new TextRule(
            Pattern.compile("https?://[^\\s/?#@]+(/[^\\s?#]*)?"),
            1_024,
            "an http:// or https:// URL without a user, password or query");

    private static final TextRule EXPRESSION = new TextRule(
            Pattern.compile("[^\\x00]*[^\\x00\\s][^\\x00]*"),
            10_000,
            "a PromQL expression of at most 10000 characters");

    private static final TextRule LABEL =
            new TextRule(Pattern.compile("[a-zA-Z_][a-zA-Z0-9_]*"), 256, "a label name, such as pod");

    private static final TextRule USER =
            new TextRule(Pattern.compile("[^:\\p{Cntrl}]+"), 256, "a user name without a colon");

    private static final TextRule API_VERSION = new TextRule(
            Pattern.compile("([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[a-z]([-a-z0-9]*[a-z0-9])?"),
            317,
            "an API group and version, such as argoproj.io/v1alpha1");

    private static final TextRule KIND =
            new TextRule(Pattern.compile("[A-Z][A-Za-z0-9]*"), 63, "a kind, such as Rollout");

    private static final Pattern PERCENTAGE = Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,4})?%");

    /** Credentials would show in the history and the diffs of the configuration. */
    private static final Set<String> CREDENTIAL_HEADERS = Set.of("authorization", "proxy-authorization", "cookie");

    /** Headers that the HTTP client sets, or that change how messages are framed or encoded. */
    private static final Set<String> CLIENT_HEADERS = Set.of(
            "accept",
            "accept-encoding",
            "connection",
            "content-length",
            "content-type",
            "expect",
            "host",
            "te",
            "transfer-encoding",
            "upgrade");

    private ScalingReader() {}

    static @Nullable ScalingConfig read(Named entry, ReferencedFiles files) {
        return entry.value().object(section -> scaling(section, entry, files));
    }

    private static @Nullable ScalingConfig scaling(YamlSection section, Named entry, ReferencedFiles files) {
        String pool = section.require("pool", value -> value.text(TextRule.ANY));
        String site = section.read("site", value -> value.text(TextRule.ANY));
        int least = section.integer("min-replicas", ScalingConfig.DEFAULT_LEAST, ScalingConfig.LEAST);
        Integer most = section.read("max-replicas", value -> value.integer(ScalingConfig.MOST));
        List<Integer> sizes = section.read("sizes", ScalingReader::sizes);
        boolean reserve = section.flag("reserve", /* otherwise= */ true);
        Replica replica = section.require("replica", value -> value.object(ScalingReader::replica));
        Metrics metrics = section.read("metrics", value -> value.object(its -> metrics(its, files)));
        Policy policy = section.word("policy", Policy.TWO_WINDOWS, Policy.values());
        Behavior behavior = section.object("behavior", its -> behavior(its, policy));
        ScaleToZero sleep = section.object("sleep", ScalingReader::sleep);
        Actuator actuator = section.read("actuator", new Actuator.Advise(), ScalingReader::actuator);
        // Last: min-replicas would pass for a misspelt max-replicas before it was read.
        boolean isResized = "sizes".equals(section.exactlyOne("max-replicas", "sizes"));
        if (!isResized && most != null && least > most) {
            section.read("min-replicas", value -> value.wrong("at most max-replicas, " + most));
            return null;
        }
        for (String key : List.of("cpu", "memory")) {
            checkMeasured(section, key, actuator.measuresReplicas());
        }
        if (policy == Policy.FORECAST && replica != null && replica.requests() == null && replica.cores() == null) {
            section.conflict("policy", "forecast requires replica.requests or replica.cpu. Memory is not forecast.");
        }
        checkResized(section, isResized, actuator);
        if (least > 0 || isResized) {
            section.conflict(
                    "sleep",
                    isResized
                            ? "cannot be combined with sizes"
                            : "requires min-replicas: 0, but min-replicas is " + least);
        }
        Integer last = !isResized ? most : sizes == null ? null : sizes.getLast();
        return pool == null || last == null || replica == null || behavior == null || sleep == null
                ? null
                : new ScalingConfig(
                        entry.keyAt(),
                        entry.name(),
                        pool,
                        site,
                        isResized && sizes != null ? sizes.getFirst() : least,
                        last,
                        isResized && sizes != null ? sizes : List.of(),
                        reserve,
                        replica,
                        metrics,
                        policy,
                        behavior,
                        sleep,
                        actuator);
    }

    /** The default watermarks are a factor of two apart: over a wider gap a change could be undone by the next. */
    private static @Nullable List<Integer> sizes(YamlValue value) {
        String expected = "sizes in ascending order, each at most twice the one before, such as [1, 2, 4]";
        List<Integer> sizes = value.list(each -> each.integer(ScalingConfig.MOST));
        if (sizes == null || sizes.isEmpty()) {
            return value.isEmptyList() ? value.wrong(expected) : null;
        }
        for (int i = 1; i < sizes.size(); i++) {
            if (sizes.get(i) <= sizes.get(i - 1) || sizes.get(i) > 2 * sizes.get(i - 1)) {
                return value.error(
                        Kind.VALUE, sizes.get(i) + " after " + sizes.get(i - 1) + " (expected: " + expected + ")");
            }
        }
        return sizes;
    }

    /** Vertical scaling needs CPU or memory usage, and an actuator that can resize replicas. */
    private static void checkResized(YamlSection section, boolean isResized, Actuator actuator) {
        if (!isResized) {
            if (actuator instanceof Actuator.Kubernetes cluster && cluster.container() != null) {
                section.conflict("actuator", "kubernetes.container requires sizes. Add sizes, or remove container.");
            }
            return;
        }
        section.conflict("min-replicas", "cannot be combined with sizes. Use it with max-replicas.");
        if (actuator instanceof Actuator.Local) {
            section.conflict("sizes", "the local actuator cannot resize replicas. Use advise, exec or kubernetes.");
        }
        if (actuator instanceof Actuator.Kubernetes cluster && cluster.container() == null) {
            section.conflict("sizes", "requires actuator.kubernetes.container, the container to resize");
        }
        section.read("replica", value -> {
            YamlValue requests = value.peek("requests");
            return requests == null
                    ? null
                    : requests.error(Kind.CONFLICT, "cannot be combined with sizes. Use cpu, memory or both.");
        });
    }

    /**
     * Checks a file with {@code reader}, and returns its name: its path if it is carried, and empty if it is withheld.
     */
    private static @Nullable String fileName(
            YamlValue value, ReferencedFiles files, YamlValue.Reader<YamlValue, Path> reader) {
        String name = value.text(TextRule.FILE);
        Path path = name == null ? null : reader.read(value);
        if (path != null && files.isWithheld(path, value)) {
            return "";
        }
        return path != null && files.carried().holds(path) ? path.toString() : name;
    }

    private static @Nullable Metrics metrics(YamlSection section, ReferencedFiles files) {
        String address = section.require("prometheus", value -> value.text(ADDRESS));
        String cores = section.read("cpu", value -> value.text(EXPRESSION));
        String bytes = section.read("memory", value -> value.text(EXPRESSION));
        String label = section.read("label", value -> value.text(LABEL));
        Duration interval = section.duration("interval", Metrics.DEFAULT_INTERVAL, Metrics.INTERVAL);
        String authority = section.read("ca", value -> fileName(value, files, files::authorities));
        String user = section.read("user", value -> value.text(USER));
        String passwordFile = section.read("password-file", value -> fileName(value, files, files::secret));
        String tokenFile = section.read("token-file", value -> fileName(value, files, files::secret));
        Map<String, String> headers = section.read("headers", Map.of(), ScalingReader::headers);
        if (!section.has("cpu") && !section.has("memory")) {
            section.missingOneOf("cpu", "memory");
        }
        if (section.has("user") != section.has("password-file")) {
            String alone = section.has("user") ? "user" : "password-file";
            section.conflict(alone, "user and password-file must be set together");
        }
        if (section.has("user")) {
            section.conflict("token-file", "cannot be combined with user. Use either a token or a password.");
        }
        return address == null
                ? null
                : new Metrics(
                        address, cores, bytes, label, interval, authority, user, passwordFile, tokenFile, headers);
    }

    private static Map<String, String> headers(YamlValue value) {
        var headers = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        for (Named header : value.named()) {
            String name = header.name().toLowerCase(Locale.ROOT);
            if (!TextRule.TOKEN.accepts(header.name())) {
                header.refuseName(Kind.VALUE, "not a header name (expected: " + TextRule.TOKEN.expected() + ")");
            } else if (CREDENTIAL_HEADERS.contains(name)) {
                header.refuseName(
                        Kind.VALUE,
                        "credentials cannot be written in the configuration. Use token-file, or user and"
                                + " password-file.");
            } else if (CLIENT_HEADERS.contains(name)) {
                header.refuseName(Kind.VALUE, "this header is managed by Headgate. Remove it.");
            } else if (headers.containsKey(name)) {
                header.refuseName(Kind.CONFLICT, "this header is already set; header names are case-insensitive");
            } else {
                String text = header.value().text(TextRule.FIELD_VALUE);
                if (text != null) {
                    headers.put(header.name(), text);
                }
            }
        }
        return headers;
    }

    private static @Nullable Replica replica(YamlSection section) {
        Integer requests = section.read("requests", value -> value.integer(Replica.REQUESTS));
        Double cores = section.read("cpu", ScalingReader::cores);
        Long bytes = section.read("memory", ScalingReader::bytes);
        if (!section.has("requests") && !section.has("cpu") && !section.has("memory")) {
            section.missingOneOf("requests", "cpu", "memory");
        }
        return requests == null && cores == null && bytes == null ? null : new Replica(requests, cores, bytes);
    }

    private static @Nullable Double cores(YamlValue value) {
        String expected = "cores, such as 2, 0.5 or 500m";
        if (!(value.node() instanceof Scalar scalar)
                || scalar.kind() == ScalarKind.BOOLEAN
                || scalar.kind() == ScalarKind.NULL) {
            return value.wrongType(expected);
        }
        Matcher cores = CORES.matcher(scalar.text());
        if (!cores.matches()) {
            return value.wrong(expected);
        }
        double number = Double.parseDouble(cores.group(1)) / (cores.group(3).isEmpty() ? 1 : 1_000);
        return number > 0 ? (Double) number : value.wrong(expected);
    }

    private static @Nullable Long bytes(YamlValue value) {
        String text = value.text(BYTES);
        return text == null
                ? null
                : (Long) (Long.parseLong(text.substring(0, text.length() - 3)) << (text.endsWith("GiB") ? 30 : 20));
    }

    private static Behavior behavior(YamlSection section, Policy policy) {
        Behavior otherwise = Behavior.DEFAULT;
        Duration small = section.duration("small-window", otherwise.smallWindow(), Behavior.WINDOW);
        Duration large = section.duration("large-window", longer(small, otherwise.largeWindow()), Behavior.WINDOW);
        Duration median = section.duration("median", shorter(small, otherwise.median()), Behavior.WINDOW);
        if (large.compareTo(small) < 0) {
            section.read(
                    "large-window", value -> value.wrong("at least small-window, " + DurationBounds.format(small)));
        }
        if (median.compareTo(small) > 0) {
            section.read("median", value -> value.wrong("at most small-window, " + DurationBounds.format(small)));
        }
        if (policy != Policy.FORECAST) {
            section.warn("loss-budget", "has no effect without policy: forecast");
            section.warn("spend-budget", "has no effect without policy: forecast");
            section.warn("start-up", "has no effect without policy: forecast");
        }
        Duration evaluate = policy == Policy.FORECAST ? Behavior.FORECAST_EVALUATE : otherwise.evaluate();
        Duration startUp = section.duration("start-up", otherwise.startUp(), Behavior.START_UP);
        Duration ready = policy == Policy.FORECAST ? Behavior.defaultReady(startUp) : otherwise.ready();
        var behavior = new Behavior(
                small,
                longer(small, large),
                shorter(small, median),
                section.duration("evaluate", evaluate, Behavior.EVALUATE),
                section.duration("cool-down", otherwise.coolDown(), Behavior.COOL_DOWN),
                section.duration("drain", otherwise.drain(), Behavior.DRAIN),
                section.duration("ready", ready, Behavior.READY),
                section.read("watermarks", otherwise.watermarks(), value -> value.object(ScalingReader::watermarks)),
                section.read("loss-budget", otherwise.lossBudget(), value -> fraction(value, "0.001", "10")),
                section.flag("spend-budget", otherwise.spendsBudget()),
                startUp,
                section.read("resume-after", value -> value.duration(Behavior.RESUME_AFTER)));
        if (policy == Policy.FORECAST && behavior.startUp().compareTo(behavior.ready()) >= 0) {
            section.warn(
                    "start-up",
                    "is not less than ready, " + DurationBounds.format(behavior.ready())
                            + ", after which a scale-up is rolled back. Raise ready.");
        }
        return behavior;
    }

    private static @Nullable UtilisationBand watermarks(YamlSection section) {
        Double low = section.require("low", value -> fraction(value, "1", "100"));
        Double high = section.require("high", value -> fraction(value, "1", "100"));
        if (low == null || high == null) {
            return null;
        }
        if (low >= high) {
            section.conflict("low", "must be less than high");
            return null;
        }
        return new UtilisationBand(low, high);
    }

    /** Reads a percentage within inclusive bounds, and returns it as a fraction: {@code 37.5%} is 0.375. */
    private static @Nullable Double fraction(YamlValue value, String minPercent, String maxPercent) {
        String expected = "a percentage, " + minPercent + "%.." + maxPercent + "%";
        if (!(value.node() instanceof Scalar scalar) || scalar.kind() != ScalarKind.TEXT) {
            return value.wrongType(expected);
        }
        if (!PERCENTAGE.matcher(scalar.text()).matches()) {
            return value.wrong(expected);
        }
        var percent = new BigDecimal(scalar.text().replace("%", ""));
        if (percent.compareTo(new BigDecimal(minPercent)) < 0 || percent.compareTo(new BigDecimal(maxPercent)) > 0) {
            return value.wrong(expected);
        }
        return percent.movePointLeft(2).doubleValue();
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private static ScaleToZero sleep(YamlSection section) {
        ScaleToZero otherwise = ScaleToZero.DEFAULT;
        return new ScaleToZero(
                section.duration("after", otherwise.after(), ScaleToZero.AFTER),
                section.duration("max-wait", otherwise.maxWait(), ScaleToZero.MAX_WAIT),
                section.integer("max-waiting", otherwise.maxWaiting(), ScaleToZero.MAX_WAITING),
                section.list("probes", value -> value.text(TextRule.PATH)));
    }

    private static @Nullable Actuator actuator(YamlValue value) {
        if (value.isWord(ADVISE)) {
            return new Actuator.Advise();
        }
        if (value.isScalar()) {
            return value.wrong(List.of(ADVISE), "advise, or a mapping with exec, kubernetes or local");
        }
        return value.object(section -> {
            Actuator exec = section.read("exec", its -> its.object(ScalingReader::exec));
            Actuator kubernetes = section.read("kubernetes", its -> its.object(ScalingReader::kubernetes));
            Actuator local = section.read("local", its -> its.object(ScalingReader::local));
            String which = section.exactlyOne("exec", "kubernetes", "local");
            return which == null
                    ? null
                    : switch (which) {
                        case "exec" -> exec;
                        case "kubernetes" -> kubernetes;
                        default -> local;
                    };
        });
    }

    /** A resource in {@code replica} needs a source of its usage, and a query needs its resource. */
    private static void checkMeasured(YamlSection section, String key, boolean isByActuator) {
        YamlValue replica = section.find("replica");
        YamlValue metrics = section.find("metrics");
        YamlValue limit = replica == null ? null : replica.peek(key);
        YamlValue expression = metrics == null ? null : metrics.peek(key);
        if (limit != null && (metrics == null ? !isByActuator : expression == null)) {
            limit.error(
                    Kind.CONFLICT,
                    "no source measures " + key + " usage. Set metrics." + key
                            + (metrics == null ? ", or use the kubernetes or local actuator." : "."));
        }
        if (expression != null && limit == null) {
            expression.error(Kind.CONFLICT, "requires replica." + key + ", the capacity of one replica");
        }
    }

    private static @Nullable Actuator kubernetes(YamlSection section) {
        String namespace = section.read("namespace", value -> value.text(KUBERNETES_NAME));
        String deployment = section.read("deployment", value -> value.text(KUBERNETES_NAME));
        String statefulSet = section.read("stateful-set", value -> value.text(KUBERNETES_NAME));
        NamedResource resource = section.read("resource", value -> value.object(ScalingReader::resource));
        String service = section.read("service", value -> value.text(KUBERNETES_NAME));
        String port = section.read("port", value -> value.text(KUBERNETES_NAME));
        String container = section.read("container", value -> value.text(KUBERNETES_NAME));
        String kubeconfig = section.read("kubeconfig", value -> value.text(TextRule.FILE));
        String context = section.read("context", value -> value.text(CONTEXT));
        if (kubeconfig == null) {
            section.conflict("context", "requires kubeconfig");
        }
        if (service == null) {
            section.conflict("port", "requires service");
        }
        boolean isNamed = section.exactlyOne("deployment", "stateful-set", "resource") != null;
        String workload = resource != null ? resource.name() : deployment == null ? statefulSet : deployment;
        return !isNamed || workload == null
                ? null
                : new Actuator.Kubernetes(
                        namespace,
                        statefulSet != null,
                        workload,
                        service,
                        port,
                        container,
                        kubeconfig,
                        context,
                        resource == null ? null : resource.type());
    }

    private record NamedResource(Actuator.ScalableKind type, String name) {}

    private static @Nullable NamedResource resource(YamlSection section) {
        String apiVersion = section.require("api-version", value -> value.text(API_VERSION));
        String kind = section.require("kind", value -> value.text(KIND));
        String name = section.require("name", value -> value.text(KUBERNETES_NAME));
        return apiVersion == null || kind == null || name == null
                ? null
                : new NamedResource(new Actuator.ScalableKind(apiVersion, kind), name);
    }

    private static @Nullable Actuator exec(YamlSection section) {
        List<String> command = section.require("command", ScalingReader::command);
        Duration timeout = section.duration("timeout", Actuator.Exec.DEFAULT_TIMEOUT, Actuator.Exec.TIMEOUT);
        return command == null ? null : new Actuator.Exec(command, timeout);
    }

    private static @Nullable Actuator local(YamlSection section) {
        List<String> command = section.require("command", ScalingReader::command);
        Duration stopTimeout =
                section.duration("stop-timeout", Actuator.Local.DEFAULT_STOP_TIMEOUT, Actuator.Local.STOP_TIMEOUT);
        return command == null ? null : new Actuator.Local(command, stopTimeout);
    }

    private static @Nullable List<String> command(YamlValue value) {
        List<String> words = value.list(word -> word.text(WORD));
        return words != null && value.isEmptyList()
                ? value.error(Kind.VALUE, "an empty list (expected: a program and its arguments)")
                : words;
    }
}
