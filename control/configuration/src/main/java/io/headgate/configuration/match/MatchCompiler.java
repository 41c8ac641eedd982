package io.headgate.configuration.match;

import io.headgate.configuration.model.CidrBlock;
import io.headgate.configuration.model.MatchConfig;
import io.headgate.configuration.model.MatchConfig.CertificateMatch;
import io.headgate.http.FieldMatch;
import io.headgate.http.PathMatch;
import io.headgate.http.RouteMatch;
import io.headgate.http.TextMatch;
import io.headgate.http.TextRegex;
import io.headgate.http.ValueMatch;
import io.headgate.proxy.template.CertificateConditions;
import io.headgate.proxy.template.TemplateText;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compiles the conditions of a route. */
public final class MatchCompiler {
    private static final PathMatch EVERY_PATH = new PathMatch.Prefix("/");

    private MatchCompiler() {}

    /**
     * Compiles a match. Compile each of a route's {@link MatchConfig#alternatives}, so that each has its precedence.
     */
    public static RouteMatch compile(MatchConfig match) {
        PathMatch path = path(match.path());
        List<RouteMatch> not = compile(match.not());
        if (match.paths().size() > 1) {
            // "Any of these paths" is "not none of them". Alternatives would multiply at each level of nesting.
            path = EVERY_PATH;
            not = Stream.concat(Stream.of(noneOf(match.paths())), not.stream()).toList();
        }
        List<TextMatch> texts = texts(match);
        List<RouteMatch> all = new ArrayList<>(compile(match.all()));
        for (List<TextMatch> alternatives : certificateConditions(match.clientCertificate())) {
            if (alternatives.size() == 1) {
                texts.addAll(alternatives);
            } else {
                all.add(anyOf(alternatives));
            }
        }
        return new RouteMatch(
                path,
                match.methods(),
                fields(match.headers()),
                fields(match.query()),
                match.client().isEmpty() ? null : CidrBlock.networks(match.client())::contains,
                texts,
                all,
                not);
    }

    private static List<RouteMatch> compile(List<MatchConfig> matches) {
        return matches.isEmpty()
                ? List.of()
                : matches.stream().map(MatchCompiler::compile).toList();
    }

    private static List<TextMatch> texts(MatchConfig match) {
        List<TextMatch> texts = new ArrayList<>(0);
        String mark = match.mark();
        if (mark != null) {
            texts.add(new TextMatch(context -> List.of(context.mark()), new ValueMatch.Exact(mark)));
        }
        MatchConfig.TextMatch text = match.text();
        if (text != null) {
            String pattern = text.isOverBytes() ? TextRegex.overBytes(text.regex()) : text.regex();
            texts.add(new TextMatch(new TemplateText(text.template()), new ValueMatch.Regex(pattern)));
        }
        MatchConfig.Chance chance = match.chance();
        if (chance != null) {
            texts.add(draw(chance));
        }
        return texts;
    }

    /** The outcome depends only on the request's random number, so that all readings of a path get the same. */
    private static TextMatch draw(MatchConfig.Chance chance) {
        long salt = ThreadLocalRandom.current().nextLong();
        List<String> won = List.of("won");
        return new TextMatch(
                context -> new SplittableRandom(context.randomBits() ^ salt).nextInt(chance.denominator())
                                < chance.numerator()
                        ? won
                        : List.of(),
                new ValueMatch.Exact(won.getFirst()));
    }

    /** Returns the alternatives of each condition on the client's certificate. */
    public static List<List<TextMatch>> certificateConditions(@Nullable CertificateMatch match) {
        if (match == null) {
            return List.of();
        }
        List<List<TextMatch>> conditions = Stream.of(
                        alternatives(match.subjects(), CertificateConditions::subject),
                        alternatives(match.issuers(), CertificateConditions::issuer),
                        alternatives(match.sans(), CertificateConditions::san))
                .filter(alternatives -> !alternatives.isEmpty())
                .toList();
        return conditions.isEmpty() ? List.of(List.of(CertificateConditions.present(match.isPresent()))) : conditions;
    }

    private static List<TextMatch> alternatives(
            List<MatchConfig.ValueMatch> values, Function<ValueMatch, TextMatch> condition) {
        return values.stream().map(MatchCompiler::value).map(condition).toList();
    }

    private static RouteMatch anyOf(List<TextMatch> texts) {
        List<RouteMatch> each = texts.stream()
                .map(text -> new RouteMatch(
                        EVERY_PATH,
                        Set.of(),
                        List.of(),
                        List.of(),
                        /* client= */ null,
                        List.of(text),
                        List.of(),
                        List.of()))
                .toList();
        return none(List.of(none(each)));
    }

    private static RouteMatch noneOf(List<MatchConfig.PathMatch> paths) {
        return none(paths.stream()
                .map(path -> new RouteMatch(path(path), Set.of(), List.of(), List.of()))
                .toList());
    }

    private static RouteMatch none(List<RouteMatch> each) {
        return new RouteMatch(EVERY_PATH, Set.of(), List.of(), List.of(), /* client= */ null, List.of(), each);
    }

    private static PathMatch path(MatchConfig.PathMatch path) {
        return switch (path) {
            case MatchConfig.PathMatch.Exact(var exact) -> new PathMatch.Exact(exact);
            case MatchConfig.PathMatch.Prefix(var prefix) -> new PathMatch.Prefix(prefix);
            case MatchConfig.PathMatch.StartsWith(var start) -> new PathMatch.StartsWith(start);
            case MatchConfig.PathMatch.Regex(var regex) -> new PathMatch.Regex(regex);
        };
    }

    private static List<FieldMatch> fields(List<MatchConfig.FieldMatch> fields) {
        return fields.stream()
                .map(field -> new FieldMatch(field.name(), value(field.value()), field.options()))
                .toList();
    }

    private static ValueMatch value(MatchConfig.ValueMatch match) {
        return switch (match) {
            case MatchConfig.ValueMatch.Exact(var value) -> new ValueMatch.Exact(value);
            case MatchConfig.ValueMatch.Regex(var regex) -> new ValueMatch.Regex(regex);
            case MatchConfig.ValueMatch.Present() -> new ValueMatch.Present();
        };
    }
}
