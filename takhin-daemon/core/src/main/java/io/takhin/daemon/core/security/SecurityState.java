package io.takhin.daemon.core.security;

import io.takhin.common.security.Acl;
import io.takhin.common.security.Authorization;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Users, permissions, tokens, certificates and quotas of the cluster.
 *
 * @param secret derives the salts of unknown users, so that user names can't be enumerated; base64, empty before the
 *     first change
 * @param users the SCRAM keys of each user, by name and Kafka's name of the mechanism
 * @param superusers principals with all permissions, such as {@code User:ops}; sorted
 * @param acls the access control list, sorted
 * @param tokens bearer tokens by id
 * @param ca the cluster's certificate authority, null without one
 * @param nodeTls whether nodes accept only TLS connections from each other
 * @param joinTokens tokens for new nodes, by id
 * @param quotas the quotas of clients, sorted
 */
public record SecurityState(
        Authorization authorization,
        String secret,
        SortedMap<String, SortedMap<String, ScramKeys>> users,
        List<String> superusers,
        List<Acl> acls,
        SortedMap<String, AccessToken> tokens,
        @Nullable CertificateAuthority ca,
        boolean nodeTls,
        SortedMap<String, JoinToken> joinTokens,
        List<ClientQuota> quotas) {

    /** Maximum length of the name of a user, and of each component of an ACL. */
    public static final int NAME_CHARS_MAX = 255;

    /** No users, and no permission checks. */
    public static final SecurityState NONE = new SecurityState(
            Authorization.OFF,
            "",
            new TreeMap<>(),
            List.of(),
            List.of(),
            new TreeMap<>(),
            null,
            false,
            new TreeMap<>(),
            List.of());

    /** Copies the collections. */
    public SecurityState {
        var copy = new TreeMap<String, SortedMap<String, ScramKeys>>();
        users.forEach((name, keys) -> copy.put(name, Collections.unmodifiableSortedMap(new TreeMap<>(keys))));
        users = Collections.unmodifiableSortedMap(copy);
        superusers = sorted(superusers);
        acls = sorted(acls);
        tokens = Collections.unmodifiableSortedMap(new TreeMap<>(tokens));
        joinTokens = Collections.unmodifiableSortedMap(new TreeMap<>(joinTokens));
        quotas = sorted(quotas);
    }

    private static <T extends Comparable<T>> List<T> sorted(Collection<T> values) {
        return values.stream().sorted().distinct().toList();
    }

    /** A user's SCRAM keys by mechanism; empty for an unknown name. */
    public SortedMap<String, ScramKeys> keysOf(String user) {
        return users.getOrDefault(user, Collections.emptySortedMap());
    }

    /** A copy in another authorization mode. */
    public SecurityState with(Authorization newAuthorization) {
        return new SecurityState(
                newAuthorization, secret, users, superusers, acls, tokens, ca, nodeTls, joinTokens, quotas);
    }

    SecurityState withSecret(String newSecret) {
        return new SecurityState(
                authorization, newSecret, users, superusers, acls, tokens, ca, nodeTls, joinTokens, quotas);
    }

    /** A copy in which a user has exactly these keys; without keys the user is deleted. */
    SecurityState withUser(String user, Map<String, ScramKeys> keys) {
        var all = new TreeMap<>(users);
        if (keys.isEmpty()) {
            all.remove(user);
        } else {
            all.put(user, new TreeMap<>(keys));
        }
        return new SecurityState(authorization, secret, all, superusers, acls, tokens, ca, nodeTls, joinTokens, quotas);
    }

    SecurityState withSuperusers(Collection<String> newSuperusers) {
        return new SecurityState(
                authorization,
                secret,
                users,
                List.copyOf(newSuperusers),
                acls,
                tokens,
                ca,
                nodeTls,
                joinTokens,
                quotas);
    }

    SecurityState withAcls(Collection<Acl> newAcls) {
        return new SecurityState(
                authorization,
                secret,
                users,
                superusers,
                List.copyOf(newAcls),
                tokens,
                ca,
                nodeTls,
                joinTokens,
                quotas);
    }

    SecurityState withTokens(SortedMap<String, AccessToken> newTokens) {
        return new SecurityState(
                authorization, secret, users, superusers, acls, newTokens, ca, nodeTls, joinTokens, quotas);
    }

    SecurityState withCa(CertificateAuthority newCa) {
        return new SecurityState(
                authorization, secret, users, superusers, acls, tokens, newCa, nodeTls, joinTokens, quotas);
    }

    SecurityState withNodeTls() {
        return new SecurityState(authorization, secret, users, superusers, acls, tokens, ca, true, joinTokens, quotas);
    }

    SecurityState withJoinTokens(SortedMap<String, JoinToken> newJoinTokens) {
        return new SecurityState(
                authorization, secret, users, superusers, acls, tokens, ca, nodeTls, newJoinTokens, quotas);
    }

    SecurityState withQuotas(List<ClientQuota> newQuotas) {
        return new SecurityState(
                authorization, secret, users, superusers, acls, tokens, ca, nodeTls, joinTokens, newQuotas);
    }

    /** Shows only counts, because the components contain secrets. */
    @Override
    public String toString() {
        return "authorization " + authorization + ", " + users.size() + " users, " + acls.size() + " ACLs";
    }
}
