package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.output.OutputConfig;
import java.util.List;
import java.util.Optional;

/**
 * The users that {@code http_auth} or {@code http_auth_group} accepts.
 *
 * @param groups a user must be in one of them; empty for all users of the list
 */
record HaproxyUsers(HaproxySection userlist, List<String> groups) {
    /** Returns nothing if the file has no such list. */
    static Optional<HaproxyUsers> of(HaproxyFile file, String userlist, List<String> groups) {
        return file.sections("userlist").stream()
                .filter(section -> section.name().equals(userlist))
                .findFirst()
                .map(section -> new HaproxyUsers(
                        section, groups.stream().distinct().sorted().toList()));
    }

    /** Adds the authenticator for an {@code http-request auth} rule, and returns its name. */
    String addAuthenticator(ProxyRule rule, HaproxyFile file, OutputConfig output) {
        String name = userlist.name() + (groups.isEmpty() ? "" : "-" + String.join("-", groups));
        String users = output.usersFile(file.directory(), name, this);
        userlist.ownDirectives().forEach(line -> line.entry().translated());
        userlist.header()
                .entry()
                .differs("Move " + (groups.isEmpty() ? "its users" : "the members of " + String.join(" or ", groups))
                        + " to " + users + ", one NAME:HASH per line.");
        userlist.all("user").stream()
                .filter(user -> user.words().contains("insecure-password"))
                .forEach(user -> user.entry().differs("Hash the password with htpasswd -B."));
        HaproxyDirective action = rule.action();
        String realm = action.is("auth realm") ? action.word(2) : rule.section().name();
        return output.addBasicAuthenticator(
                name, users, realm, userlist.header().entry());
    }
}
