package io.headgate.drill.plan;

import io.headgate.configuration.yaml.DurationRange;
import io.headgate.configuration.yaml.Section;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.Value;
import io.headgate.configuration.yaml.Value.Named;
import io.headgate.probe.Expectation;
import io.headgate.probe.HttpStep;
import io.headgate.probe.Journey;
import io.headgate.probe.Probing;
import io.headgate.probe.Taking;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads journeys, and the requests that they and other steps are made of. Stateless. */
final class JourneyReader {
    private static final String[] METHODS = {"get", "post", "put", "patch", "delete", "head"};
    private static final DurationRange TIMEOUT = new DurationRange(Duration.ofMillis(10), Duration.ofMinutes(5));
    private static final DurationRange EVERY = new DurationRange(Duration.ofMillis(100), Duration.ofMinutes(1));
    private static final Pattern STATUS = Pattern.compile("([1-5][0-9][0-9])(?:-([1-5][0-9][0-9]))?");

    private JourneyReader() {}

    /** @param secrets names of values that every journey may use */
    static @Nullable Journey journey(Named entry, Set<String> secrets) {
        List<HttpStep> steps = entry.value().list(JourneyReader::request);
        return steps == null ? null : Text.made(entry.value(), () -> new Journey(entry.name(), secrets, steps));
    }

    static @Nullable HttpStep request(Value value) {
        return value.object(section -> request(section, value));
    }

    private static @Nullable HttpStep request(Section section, Value at) {
        String key = section.exactlyOne(METHODS);
        String url = key == null ? null : section.read(key, Text::any);
        String name = section.read("name", Text::any);
        SequencedMap<String, String> fields = Text.map(section.find("headers"), field -> Text.any(field.value()));
        String body = section.read("body", Text::any);
        List<Expectation> expected = section.read("expect", List.<Expectation>of(), JourneyReader::expectations);
        SequencedMap<String, Taking> takes = Text.map(section.find("take"), entry -> taking(entry.value()));
        Duration timeout = section.duration("timeout", Duration.ofSeconds(10), TIMEOUT);
        if (key == null || url == null) {
            return null;
        }
        String method = key.toUpperCase(Locale.ROOT);
        return Text.made(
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

    private static @Nullable List<Expectation> expectations(Value value) {
        return value.object(section -> {
            List<Expectation> all = new ArrayList<>();
            Expectation status = section.read("status", JourneyReader::status);
            if (status != null) {
                all.add(status);
            }
            String text = section.read("body", Text::any);
            if (text != null) {
                all.add(new Expectation.Text(text));
            }
            Text.map(section.find("headers"), field -> Text.any(field.value()))
                    .forEach((name, its) -> all.add(new Expectation.Field(name, its)));
            all.addAll(Text.map(section.find("json"), JourneyReader::json).values());
            return all;
        });
    }

    private static @Nullable Expectation json(Named entry) {
        String text = Text.scalar(entry.value());
        return text == null ? null : Text.made(entry.value(), () -> new Expectation.Json(entry.name(), text));
    }

    private static @Nullable Expectation status(Value value) {
        String text = Text.scalar(value);
        if (text == null) {
            return null;
        }
        var matcher = STATUS.matcher(text);
        if (!matcher.matches()) {
            return value.wrong("a status such as 201, or a range such as 200-299");
        }
        int least = Integer.parseInt(matcher.group(1));
        String most = matcher.group(2);
        return Text.made(value, () -> new Expectation.Status(least, most == null ? least : Integer.parseInt(most)));
    }

    private static @Nullable Taking taking(Value value) {
        return value.object(section -> {
            String json = section.read("json", Text::any);
            String field = section.read("header", Text::any);
            String after = section.read("after", "", Text::any);
            String before = section.read("before", "", Text::any);
            if (json != null) {
                return Text.made(value, () -> new Taking.Json(json));
            }
            return field == null ? new Taking.Text(after, before) : new Taking.Field(field, after, before);
        });
    }

    /** How it is told which version of something runs at a site. */
    static @Nullable VersionSource version(Named entry) {
        return entry.value().object(section -> {
            String key = section.exactlyOne("pool", "command");
            List<String> words = section.read("command", Text::command);
            String pool = section.read("pool", Text::name);
            String path = section.read("path", "/", Text::any);
            Taking taking = section.read("take", new Taking.Text("", ""), JourneyReader::taking);
            if (words != null) {
                return new VersionSource.Command(words);
            }
            return key == null || pool == null ? null : new VersionSource.Endpoints(pool, path, taking);
        });
    }

    /** A service's canary: an address, or that and how it is used. */
    static @Nullable Probing canary(Value value, String service) {
        if (value.isScalar()) {
            String url = Text.any(value);
            return url == null ? null : Text.made(value, () -> Probing.of(service, url));
        }
        return value.object(section -> {
            String url = section.require("url", Text::any);
            Duration every = section.duration("every", Duration.ofSeconds(1), EVERY);
            String site = section.read("site-header", its -> its.text(TextRule.NAME));
            if (url == null) {
                return null;
            }
            return Text.made(value, () -> {
                Probing usual = Probing.of(service, url);
                return new Probing(
                        service,
                        usual.write(),
                        usual.read(),
                        site == null ? null : new Taking.Field(site),
                        every,
                        usual.keepers());
            });
        });
    }
}
