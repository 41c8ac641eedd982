package io.headgate.drill.plan;

import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import io.headgate.probe.CanarySpec;
import io.headgate.probe.HttpStep;
import io.headgate.probe.Journey;
import io.headgate.probe.ResponseExpectation;
import io.headgate.probe.ValueExtractor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the synthetic checks (journeys) of a drill plan, and the HTTP requests that they and other steps contain.
 * Stateless.
 */
final class JourneyReader {
    private static final String[] METHODS = {"get", "post", "put", "patch", "delete", "head"};
    private static final DurationBounds TIMEOUT = new DurationBounds(Duration.ofMillis(10), Duration.ofMinutes(5));
    private static final DurationBounds EVERY = new DurationBounds(Duration.ofMillis(100), Duration.ofMinutes(1));
    private static final Pattern STATUS = Pattern.compile("([1-5][0-9][0-9])(?:-([1-5][0-9][0-9]))?");

    private JourneyReader() {}

    /** @param secrets names of values that every journey may use */
    static @Nullable Journey journey(Named entry, Set<String> secrets) {
        List<HttpStep> steps = entry.value().list(JourneyReader::request);
        return steps == null ? null : PlanValues.made(entry.value(), () -> new Journey(entry.name(), secrets, steps));
    }

    static @Nullable HttpStep request(YamlValue value) {
        return value.object(section -> request(section, value));
    }

    private static @Nullable HttpStep request(YamlSection section, YamlValue at) {
        String key = section.exactlyOne(METHODS);
        String url = key == null ? null : section.read(key, PlanValues::any);
        String name = section.read("name", PlanValues::any);
        SequencedMap<String, String> fields =
                PlanValues.map(section.find("headers"), field -> PlanValues.any(field.value()));
        String body = section.read("body", PlanValues::any);
        List<ResponseExpectation> expected =
                section.read("expect", List.<ResponseExpectation>of(), JourneyReader::expectations);
        SequencedMap<String, ValueExtractor> takes =
                PlanValues.map(section.find("take"), entry -> taking(entry.value()));
        Duration timeout = section.duration("timeout", Duration.ofSeconds(10), TIMEOUT);
        if (key == null || url == null) {
            return null;
        }
        String method = key.toUpperCase(Locale.ROOT);
        return PlanValues.made(
                at,
                () -> new HttpStep(
                        name == null ? method + " " + url : name,
                        method,
                        url,
                        fields,
                        body == null ? "" : body,
                        expected,
                        takes,
                        timeout));
    }

    private static @Nullable List<ResponseExpectation> expectations(YamlValue value) {
        return value.object(section -> {
            List<ResponseExpectation> all = new ArrayList<>();
            ResponseExpectation status = section.read("status", JourneyReader::status);
            if (status != null) {
                all.add(status);
            }
            String text = section.read("body", PlanValues::any);
            if (text != null) {
                all.add(new ResponseExpectation.Text(text));
            }
            PlanValues.map(section.find("headers"), field -> PlanValues.any(field.value()))
                    .forEach((name, its) -> all.add(new ResponseExpectation.Field(name, its)));
            all.addAll(PlanValues.map(section.find("json"), JourneyReader::json).values());
            return all;
        });
    }

    private static @Nullable ResponseExpectation json(Named entry) {
        String text = PlanValues.scalar(entry.value());
        return text == null
                ? null
                : PlanValues.made(entry.value(), () -> new ResponseExpectation.Json(entry.name(), text));
    }

    private static @Nullable ResponseExpectation status(YamlValue value) {
        String text = PlanValues.scalar(value);
        if (text == null) {
            return null;
        }
        var matcher = STATUS.matcher(text);
        if (!matcher.matches()) {
            return value.wrong("a status such as 201, or a range such as 200-299");
        }
        int least = Integer.parseInt(matcher.group(1));
        String most = matcher.group(2);
        return PlanValues.made(
                value, () -> new ResponseExpectation.Status(least, most == null ? least : Integer.parseInt(most)));
    }

    private static @Nullable ValueExtractor taking(YamlValue value) {
        return value.object(section -> {
            String json = section.read("json", PlanValues::any);
            String field = section.read("header", PlanValues::any);
            String after = section.read("after", "", PlanValues::any);
            String before = section.read("before", "", PlanValues::any);
            if (json != null) {
                return PlanValues.made(value, () -> new ValueExtractor.Json(json));
            }
            return field == null
                    ? new ValueExtractor.Text(after, before)
                    : new ValueExtractor.Field(field, after, before);
        });
    }

    /** How it is told which version of something runs at a site. */
    static @Nullable VersionSource version(Named entry) {
        return entry.value().object(section -> {
            String key = section.exactlyOne("pool", "command");
            List<String> words = section.read("command", PlanValues::command);
            String pool = section.read("pool", PlanValues::name);
            String path = section.read("path", "/", PlanValues::any);
            ValueExtractor taking = section.read("take", new ValueExtractor.Text("", ""), JourneyReader::taking);
            if (words != null) {
                return new VersionSource.Command(words);
            }
            return key == null || pool == null ? null : new VersionSource.Endpoints(pool, path, taking);
        });
    }

    /** A service's canary: an address, or that and how it is used. */
    static @Nullable CanarySpec canary(YamlValue value, String service) {
        if (value.isScalar()) {
            String url = PlanValues.any(value);
            return url == null ? null : PlanValues.made(value, () -> CanarySpec.of(service, url));
        }
        return value.object(section -> {
            String url = section.require("url", PlanValues::any);
            Duration every = section.duration("every", Duration.ofSeconds(1), EVERY);
            String site = section.read("site-header", its -> its.text(TextRule.NAME));
            if (url == null) {
                return null;
            }
            return PlanValues.made(value, () -> {
                CanarySpec usual = CanarySpec.of(service, url);
                return new CanarySpec(
                        service,
                        usual.write(),
                        usual.read(),
                        site == null ? null : new ValueExtractor.Field(site),
                        every,
                        usual.keepers());
            });
        });
    }
}
