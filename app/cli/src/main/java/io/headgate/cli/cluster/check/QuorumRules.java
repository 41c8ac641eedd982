package io.headgate.cli.cluster.check;

import static io.headgate.cli.cluster.check.ClusterFinding.critical;
import static io.headgate.cli.cluster.check.ClusterFinding.orPassed;
import static io.headgate.cli.cluster.check.ClusterFinding.passed;
import static io.headgate.cli.cluster.check.ClusterFinding.unknown;
import static io.headgate.cli.cluster.check.ClusterFinding.warning;

import io.headgate.cli.cluster.check.ClusterFinding.Level;
import io.headgate.cli.cluster.check.ClusterSnapshot.MemberState;
import io.headgate.cli.cluster.check.ClusterSnapshot.StoreMemberView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the store's members, and whether their quorum would survive the loss of a machine or a site. Only voters that
 * are up count as survivors, and members that share an address are lost together. Sans-I/O.
 */
final class QuorumRules {
    private final ClusterSnapshot cluster;
    private final List<StoreMemberView> voters;
    private final int majority;

    private QuorumRules(ClusterSnapshot cluster) {
        this.cluster = cluster;
        voters = cluster.members().stream().filter(each -> !each.isLearner()).toList();
        majority = voters.size() / 2 + 1;
    }

    static List<ClusterFinding> of(ClusterSnapshot cluster) {
        var rules = new QuorumRules(cluster);
        return Stream.of(rules.members(), rules.quorum(), rules.sites())
                .flatMap(List::stream)
                .toList();
    }

    private List<ClusterFinding> members() {
        List<ClusterFinding> found = new ArrayList<>();
        for (StoreMemberView member : cluster.members()) {
            MemberState state = member.state().value();
            if (state == null) {
                found.add(warning(
                        "members",
                        member.subject(),
                        "no status: " + member.state().failure(),
                        member.failsOnCertificateDates()
                                ? "check its clock and this machine's, and the dates of both certificates"
                                : "start or replace it, or open its client port to this machine"));
            } else if (!state.hasLeader()) {
                found.add(warning(
                        "members", member.subject(), "has no leader", "check that it reaches the other peer ports"));
            } else if (!state.errors().isEmpty()) {
                found.add(warning(
                        "members",
                        member.subject(),
                        "reports " + String.join("; ", state.errors()),
                        "see headgate store status, and the member's log"));
            }
            List<String> unlinked = cluster.members().stream()
                    .filter(other -> other.state().value() != null && lacksLink(member, other))
                    .map(StoreMemberView::name)
                    .toList();
            if (!unlinked.isEmpty()) {
                found.add(warning(
                        "members",
                        member.subject(),
                        "has no direct link to " + NameList.of(unlinked.stream()),
                        "open the peer port between them, in both directions"));
            }
            if (member.isLearner() && state != null) {
                found.add(warning(
                        "members",
                        member.subject(),
                        "is a learner, which does not count for the quorum",
                        "let it catch up; if it was added as a learner, run headgate store member promote"));
            }
        }
        return orPassed(found, "members", "store", "every member responds, has a leader and votes");
    }

    private List<ClusterFinding> quorum() {
        long up = survivors(_ -> false);
        String count = up + " of " + voters.size() + " voters are up, and a quorum needs " + majority;
        if (up < majority) {
            return List.of(withoutQuorum(count));
        }
        if (up == majority) {
            return List.of(critical(
                    "quorum",
                    "store",
                    count + ": no further machine may fail",
                    up < voters.size()
                            ? "bring back or replace " + names(member -> !member.isUp())
                            : "run three or five voters"));
        }
        List<ClusterFinding> found = new ArrayList<>();
        SortedMap<String, List<StoreMemberView>> byHost = voters.stream()
                .filter(member -> !member.host().isEmpty())
                .collect(Collectors.groupingBy(StoreMemberView::host, TreeMap::new, Collectors.toList()));
        byHost.forEach((host, sharing) -> {
            if (sharing.size() > 1) {
                boolean survives = survivors(sharing::contains) >= majority;
                found.add(new ClusterFinding(
                        "quorum",
                        survives ? Level.WARNING : Level.CRITICAL,
                        "store",
                        names(sharing::contains) + " share the address " + host
                                + (survives ? "" : ", and the quorum would not survive the loss of that machine"),
                        "give each member a machine of its own"));
            }
        });
        return orPassed(found, "quorum", "store", count);
    }

    private ClusterFinding withoutQuorum(String count) {
        String silent = names(member -> member.state().value() == null);
        if (cluster.nodes().value() != null) {
            return unknown(
                    "quorum",
                    "store",
                    "the store serves reads, but seen from this machine " + count,
                    "run the check on a machine that reaches every member, as a user that may read their status");
        }
        return critical(
                "quorum",
                "store",
                "no quorum: it needs " + majority + " of " + voters.size() + " voters, and "
                        + (silent.isEmpty() ? "they have no leader" : "there is no response from " + silent),
                silent.isEmpty()
                        ? "check that the members reach each other's peer ports and have free disk space"
                        : "start those members; if their data is lost, see \"Recover from quorum loss\" in the manual");
    }

    private List<ClusterFinding> sites() {
        if (survivors(_ -> false) < majority) {
            return List.of(unknown(
                    "site-loss", "store", "not checked: too few voters are up", "correct the quorum's finding first"));
        }
        SortedSet<String> sites = voters.stream()
                .flatMap(member -> Stream.ofNullable(cluster.siteOf(member.name())))
                .collect(Collectors.toCollection(TreeSet::new));
        return sites.isEmpty()
                ? List.of(withoutSite("store", "the loss of a site"))
                : sites.stream().map(site -> loss(site, sites)).toList();
    }

    private ClusterFinding loss(String site, Set<String> sites) {
        String subject = "sites." + site;
        Predicate<StoreMemberView> isThere = member -> site.equals(cluster.siteOf(member.name()));
        long left = survivors(isThere);
        String count = "without " + site + ", " + left + " of " + voters.size() + " voters would be up";
        if (left >= majority && !haveLinkedQuorum(isThere)) {
            return critical(
                    "site-loss",
                    subject,
                    count + ", but they cannot reach each other",
                    "open the peer ports between all members, in both directions");
        }
        if (left >= majority) {
            return survivors(isThere.or(this::hasNoSite)) >= majority
                    ? passed("site-loss", subject, count + ", which is a quorum")
                    : withoutSite(subject, "the loss of " + site);
        }
        boolean isOnlySite = sites.size() == 1
                && voters.stream().noneMatch(this::hasNoSite)
                && cluster.reports().stream().allMatch(node -> node.site() == null || site.equals(node.site()));
        if (isOnlySite) {
            return warning(
                    "site-loss",
                    subject,
                    "the whole cluster is in " + site,
                    "to survive its loss, add a member in a second site and a witness in a third");
        }
        String down = names(member -> !member.isUp());
        return critical(
                "site-loss",
                subject,
                count + ", and a quorum needs " + majority,
                down.isEmpty()
                        ? "place fewer than half of the voters in each site; two sites need a witness in a third"
                        : "bring back or replace " + down);
    }

    private ClusterFinding withoutSite(String subject, String event) {
        return unknown(
                "site-loss",
                subject,
                "whether the quorum survives " + event + " depends on the site of " + names(this::hasNoSite),
                "state it with --member-site NAME=SITE");
    }

    private boolean hasNoSite(StoreMemberView member) {
        return cluster.siteOf(member.name()) == null;
    }

    private static boolean lacksLink(StoreMemberView from, StoreMemberView to) {
        MemberState state = from.state().value();
        return state != null && state.unreached().contains(to.name());
    }

    /** Returns whether one survivor has direct links to enough others to lead them. */
    private boolean haveLinkedQuorum(Predicate<StoreMemberView> isLost) {
        List<StoreMemberView> left = surviving(isLost);
        return left.stream()
                .anyMatch(leader -> left.stream()
                                .filter(other -> !lacksLink(leader, other) && !lacksLink(other, leader))
                                .count()
                        >= majority);
    }

    private long survivors(Predicate<StoreMemberView> isLost) {
        return surviving(isLost).size();
    }

    /** Returns the voters that are up and on none of the machines of the lost members. */
    private List<StoreMemberView> surviving(Predicate<StoreMemberView> isLost) {
        Set<String> lostHosts = voters.stream()
                .filter(isLost)
                .map(StoreMemberView::host)
                .filter(host -> !host.isEmpty())
                .collect(Collectors.toSet());
        return voters.stream()
                .filter(member -> member.isUp() && !isLost.test(member) && !lostHosts.contains(member.host()))
                .toList();
    }

    private String names(Predicate<StoreMemberView> which) {
        return NameList.of(voters.stream().filter(which).map(StoreMemberView::name));
    }
}
