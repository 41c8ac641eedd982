package io.headgate.drill.plan;

import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlValue;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Replaces <code>${source.NAME}</code> and <code>${target.NAME}</code> in the text of a step, for one direction of a
 * run. This happens before the step is read, so the result is validated like any other text. The NAME "site" is the
 * site's name, and a doubled dollar sign keeps a reference as it is.
 */
record SiteVariables(String source, String target, Map<String, SitePlan> sites) {
    private static final Pattern REFERENCE = Pattern.compile("(\\$?)(\\$\\{(source|target)\\.([^}]*)})");

    SiteVariables reversed() {
        return new SiteVariables(target, source, sites);
    }

    /** Returns the value with its references replaced, and reports those that a site does not define. */
    YamlValue expand(YamlValue value) {
        return new YamlValue(expand(value.node(), value), value.path(), value.problems());
    }

    private YamlNode expand(YamlNode node, YamlValue step) {
        return switch (node) {
            case Scalar(var at, var kind, var text, var columns) ->
                new Scalar(at, kind, expand(text, new YamlValue(node, step.path(), step.problems())), columns);
            case YamlNode.Sequence(var at, var items) ->
                new YamlNode.Sequence(
                        at, items.stream().map(item -> expand(item, step)).toList());
            case YamlNode.Mapping(var at, var members) -> {
                var expanded = new LinkedHashMap<String, YamlNode.Member>();
                members.forEach((key, member) ->
                        expanded.put(key, new YamlNode.Member(member.keyAt(), expand(member.value(), step))));
                yield new YamlNode.Mapping(at, expanded);
            }
        };
    }

    private String expand(String text, YamlValue at) {
        return REFERENCE
                .matcher(text)
                .replaceAll(reference -> Matcher.quoteReplacement(
                        reference.group(1).isEmpty()
                                ? lookUp(reference.group(3).equals("source") ? source : target, reference.group(4), at)
                                : reference.group(2)));
    }

    private String lookUp(String site, String name, YamlValue at) {
        String value = name.equals("site")
                ? site
                : sites.getOrDefault(site, SitePlan.UNKNOWN).variables().get(name);
        if (value == null) {
            at.<Object>error(
                    Kind.UNKNOWN_NAME,
                    site + " has no variable " + name + ". Define sites." + site + ".variables." + name + ".");
            return name;
        }
        return value;
    }

    /** Returns whether a step refers to a variable of the source site other than its name. */
    static boolean usesSource(YamlNode node) {
        return texts(node)
                .flatMap(text -> REFERENCE.matcher(text).results())
                .anyMatch(reference -> reference.group(1).isEmpty()
                        && reference.group(3).equals("source")
                        && !reference.group(4).equals("site"));
    }

    static Stream<String> texts(YamlNode node) {
        return switch (node) {
            case Scalar scalar -> Stream.of(scalar.text());
            case YamlNode.Sequence sequence -> sequence.items().stream().flatMap(SiteVariables::texts);
            case YamlNode.Mapping mapping ->
                mapping.members().values().stream().flatMap(member -> texts(member.value()));
        };
    }
}
