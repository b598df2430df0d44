package io.takhin.daemon.mirror;

import io.takhin.common.security.Acl;
import io.takhin.daemon.core.security.SecurityMachine;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides which ACLs of a source are copied to this cluster. The copied ACLs never change who can use a topic that
 * accepts writes here, and never allow what the source denies. Pure.
 *
 * <p>An entry for a prefix or for all topics that includes such a topic is copied as one entry for each mirrored topic
 * that it includes. Entries for consumer groups, transactional ids and the cluster affect all topics, so they are no
 * longer copied after the mirror's first promotion.
 *
 * @param own the topics that accept writes here. Any of them may have been promoted by an earlier mirror
 * @param copies the topics that the mirror still copies
 * @param promoted whether this mirror has promoted a topic
 */
record AclRules(Set<String> own, Set<String> copies, boolean promoted) {

    /**
     * Maps each ACL of the source to the entries that represent it in this cluster, which already has the ACLs
     * {@code here}. Throws if there would be more entries than a cluster can have.
     */
    Map<Acl, List<Acl>> following(Set<Acl> source, Set<Acl> here) throws IOException {
        var withheldDenials = source.stream()
                .filter(acl -> acl.permission() == Acl.Permission.DENY && !here.contains(acl) && reachesOwnTopics(acl))
                .toList();
        var following = new TreeMap<Acl, List<Acl>>();
        int count = 0;
        for (var acl : source) {
            boolean whole = here.contains(acl)
                    || (!reachesOwnTopics(acl) && withheldDenials.stream().noneMatch(denial -> limits(denial, acl)));
            var entries = whole ? List.of(acl) : forCopies(acl);
            count += entries.size();
            if (count > SecurityMachine.ACLS_MAX) {
                throw new IOException("the ACLs would need more than " + SecurityMachine.ACLS_MAX
                        + " entries here; add those for prefixes and all topics with takhin acl, or use --no-acls");
            }
            following.put(acl, entries);
        }
        return following;
    }

    /**
     * Whether an ACL can affect topics that accept writes in this cluster. Whoever may alter the cluster can change all
     * ACLs.
     */
    private boolean reachesOwnTopics(Acl acl) {
        if (acl.resourceType() == Acl.ResourceType.TOPIC) {
            return own.stream().anyMatch(topic -> includes(acl, topic));
        }
        boolean altersAcls = acl.resourceType() == Acl.ResourceType.CLUSTER
                && (acl.operation() == Acl.Operation.ALTER || acl.operation() == Acl.Operation.ALL);
        return promoted || (!own.isEmpty() && (altersAcls || acl.permission() == Acl.Permission.DENY));
    }

    /** Whether a DENY entry may restrict what another entry allows. */
    private static boolean limits(Acl denial, Acl other) {
        return other.permission() == Acl.Permission.ALLOW
                && other.resourceType() == denial.resourceType()
                && (includes(denial, other.name()) || includes(other, denial.name()))
                && (denial.principal().equals(other.principal()) || isForMany(denial) || isForMany(other));
    }

    private static boolean isForMany(Acl acl) {
        return acl.principal().equals(Acl.USER + Acl.ANY) || acl.principal().startsWith(Acl.GROUP);
    }

    private List<Acl> forCopies(Acl acl) {
        return copies.stream()
                .filter(topic -> acl.resourceType() == Acl.ResourceType.TOPIC && includes(acl, topic))
                .sorted()
                .map(topic -> new Acl(
                        acl.principal(),
                        acl.permission(),
                        acl.operation(),
                        acl.resourceType(),
                        Acl.Pattern.LITERAL,
                        topic,
                        acl.host()))
                .toList();
    }

    /** Whether an entry can stop producers of one of these topics. */
    static boolean fences(Acl acl, Set<String> topics) {
        return acl.permission() == Acl.Permission.DENY
                && (acl.operation() == Acl.Operation.WRITE || acl.operation() == Acl.Operation.ALL)
                && topics.stream()
                        .anyMatch(topic -> acl.resourceType() == Acl.ResourceType.TRANSACTIONAL_ID
                                || (acl.resourceType() == Acl.ResourceType.TOPIC && includes(acl, topic)));
    }

    private static boolean includes(Acl acl, String topic) {
        return acl.pattern() == Acl.Pattern.PREFIXED
                ? topic.startsWith(acl.name())
                : acl.name().equals(topic) || acl.name().equals(Acl.ANY);
    }
}
