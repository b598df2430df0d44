package io.takhin.daemon.core.security;

import static io.takhin.daemon.core.Rejection.Reason.INVALID_REQUEST;
import static io.takhin.daemon.core.Rejection.Reason.UNKNOWN_TOKEN;
import static io.takhin.daemon.core.Rejection.Reason.UNKNOWN_USER;

import io.takhin.common.config.Limit;
import io.takhin.common.security.Acl;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.security.SecurityChange.AddJoinToken;
import io.takhin.daemon.core.security.SecurityChange.AddToken;
import io.takhin.daemon.core.security.SecurityChange.AlterAcls;
import io.takhin.daemon.core.security.SecurityChange.AlterQuota;
import io.takhin.daemon.core.security.SecurityChange.AlterUser;
import io.takhin.daemon.core.security.SecurityChange.DeleteUser;
import io.takhin.daemon.core.security.SecurityChange.InstallCa;
import io.takhin.daemon.core.security.SecurityChange.RequireNodeTls;
import io.takhin.daemon.core.security.SecurityChange.RevokeToken;
import io.takhin.daemon.core.security.SecurityChange.SetAuthorization;
import io.takhin.daemon.core.security.SecurityChange.UseJoinToken;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Decides changes of {@link SecurityState}. Pure: every replica decides the same. */
public final class SecurityMachine {

    /** Maximum number of users, which limits the memory on each node. */
    @Limit(of = "Users", value = "refused")
    public static final int USERS_MAX = 10_000;

    /** Maximum number of entries in the access control list. */
    @Limit(of = "ACLs", value = "refused")
    public static final int ACLS_MAX = 50_000;

    /** Maximum number of valid tokens. */
    @Limit(of = "Tokens of the admin RPC", value = "a new one revokes one of the user who has the most")
    public static final int TOKENS_MAX = 10_000;

    /** Maximum number of valid tokens of a user. */
    @Limit(of = "Tokens of one user", value = "a new one revokes the one that would expire first")
    public static final int USER_TOKENS_MAX = 100;

    private static final int JOIN_TOKENS_MAX = 1000;

    /**
     * Names that no user may have, because their permissions are those of clients without a login, or of all clients.
     */
    private static final Set<String> RESERVED = Set.of("ANONYMOUS", Acl.ANY);

    /** Precedes the name of an operating system's user in the principal of a UNIX socket's client. */
    private static final String LOCAL = "local:";

    private SecurityMachine() {}

    /**
     * The state after a change, or a rejection.
     *
     * @param secret used if the state has no secret yet
     */
    public static Outcome<SecurityState> decide(SecurityState state, SecurityChange change, String secret) {
        var next = switch (change) {
            case AlterUser alter -> alter(state, alter);
            case DeleteUser(var user) -> delete(state, user);
            case AlterAcls alter -> alter(state, alter);
            case AddToken(var id, var token) -> add(state, id, token);
            case RevokeToken(var id) -> revoke(state, id);
            case InstallCa(var ca) -> install(state, ca);
            case RequireNodeTls required -> requireNodeTls(state);
            case AddJoinToken(var id, var token) -> add(state, id, token);
            case UseJoinToken(var id) -> use(state, id);
            case AlterQuota quota -> QuotaMachine.alter(state, quota);
            case SetAuthorization(var authorization) -> Outcome.done(state.with(authorization));
        };
        return next.map(changed -> changed.secret().isEmpty() ? changed.withSecret(secret) : changed);
    }

    private static Outcome<SecurityState> alter(SecurityState state, AlterUser alter) {
        var problem = problem(alter).or(() -> ambiguity(alter.user()));
        if (problem.isPresent()) {
            return Outcome.reject(INVALID_REQUEST, problem.get());
        }
        var keys = new TreeMap<>(state.keysOf(alter.user()));
        if (!keys.keySet().containsAll(alter.remove())) {
            return unknown(alter.user());
        }
        keys.putAll(alter.set());
        alter.remove().forEach(keys::remove);
        if (keys.isEmpty()) {
            return delete(state, alter.user());
        }
        boolean tokensEnd = !alter.set().isEmpty() && !Boolean.TRUE.equals(alter.keepTokens());
        var next = (tokensEnd ? withoutTokens(state, alter.user()) : state).withUser(alter.user(), keys);
        if (next.users().size() > USERS_MAX) {
            return Outcome.reject(INVALID_REQUEST, "a cluster has at most " + USERS_MAX + " users");
        }
        return Outcome.done(alter.superuser() == null ? next : superuser(next, alter.user(), alter.superuser()));
    }

    private static Optional<String> ambiguity(String user) {
        return user.startsWith(Acl.PROVIDER_PREFIX) || user.startsWith(Acl.GROUP)
                ? Optional.of("the user name " + user
                        + " is reserved: ACLs use it for the identity provider's users or groups")
                : Optional.empty();
    }

    private static Optional<String> problem(AlterUser alter) {
        if (alter.user().isEmpty() || alter.user().length() > SecurityState.NAME_CHARS_MAX) {
            return Optional.of("a user's name has 1 to " + SecurityState.NAME_CHARS_MAX + " characters");
        }
        if (alter.user().chars().anyMatch(Character::isISOControl)) {
            return Optional.of("a user's name has no control characters");
        }
        if (RESERVED.contains(alter.user()) || alter.user().startsWith(LOCAL)) {
            return Optional.of(
                    "the user name " + alter.user() + " is reserved: ACLs use it for clients without a login,"
                            + " for all users, or for users of the node's UNIX socket");
        }
        return alter.set().values().stream()
                .filter(keys ->
                        keys.iterations() < ScramKeys.ITERATIONS_MIN || keys.iterations() > ScramKeys.ITERATIONS_MAX)
                .findFirst()
                .map(_ -> "a password is hashed " + ScramKeys.ITERATIONS_MIN + " to " + ScramKeys.ITERATIONS_MAX
                        + " times");
    }

    private static Outcome<SecurityState> delete(SecurityState state, String user) {
        if (!state.users().containsKey(user)) {
            return unknown(user);
        }
        return Outcome.done(superuser(withoutTokens(state, user).withUser(user, new TreeMap<>()), user, false));
    }

    private static SecurityState withoutTokens(SecurityState state, String user) {
        var tokens = new TreeMap<>(state.tokens());
        tokens.values().removeIf(token -> token.user().equals(user));
        return state.withTokens(tokens);
    }

    private static Outcome<SecurityState> add(SecurityState state, String id, AccessToken token) {
        if (!state.users().containsKey(token.user())) {
            return unknown(token.user());
        }
        var tokens = new TreeMap<>(state.tokens());
        // Expired tokens are removed only at the limit. Otherwise a node whose clock is ahead would delete valid
        // tokens.
        if (tokens.size() >= TOKENS_MAX) {
            tokens.values().removeIf(old -> old.expiresAtMs() <= token.createdAtMs());
        }
        makeRoom(tokens, token.user());
        tokens.put(id, token);
        return tokens.size() <= TOKENS_MAX
                ? Outcome.done(state.withTokens(tokens))
                : Outcome.reject(INVALID_REQUEST, "a cluster has at most " + TOKENS_MAX + " tokens");
    }

    /** Revokes tokens until the user can have another one. */
    private static void makeRoom(Map<String, AccessToken> tokens, String user) {
        var numbers = new TreeMap<String, Integer>();
        tokens.values().forEach(token -> numbers.merge(token.user(), 1, Integer::sum));
        int own = numbers.getOrDefault(user, 0);
        if (own >= USER_TOKENS_MAX) {
            end(tokens, user, own - USER_TOKENS_MAX + 1);
        } else if (tokens.size() >= TOKENS_MAX) {
            // There are fewer users than the maximum number of tokens, so the user with the most tokens has at least
            // two.
            var most = Collections.max(numbers.entrySet(), Map.Entry.comparingByValue());
            end(tokens, own == most.getValue() ? user : most.getKey(), 1);
        }
    }

    /** Revokes the {@code count} tokens of a user that would expire first. */
    private static void end(Map<String, AccessToken> tokens, String user, int count) {
        var first = tokens.entrySet().stream()
                .filter(token -> token.getValue().user().equals(user))
                .sorted(Comparator.comparingLong(token -> token.getValue().expiresAtMs()))
                .limit(count)
                .map(Map.Entry::getKey)
                .toList();
        first.forEach(tokens::remove);
    }

    private static Outcome<SecurityState> revoke(SecurityState state, String id) {
        var tokens = new TreeMap<>(state.tokens());
        return tokens.remove(id) == null
                ? Outcome.reject(UNKNOWN_TOKEN, "unknown token " + id)
                : Outcome.done(state.withTokens(tokens));
    }

    private static Outcome<SecurityState> install(SecurityState state, CertificateAuthority ca) {
        var known = state.ca();
        return known == null || known.equals(ca)
                ? Outcome.done(state.withCa(ca))
                : Outcome.reject(INVALID_REQUEST, "the cluster has another certificate authority");
    }

    private static Outcome<SecurityState> requireNodeTls(SecurityState state) {
        return state.ca() == null
                ? Outcome.reject(INVALID_REQUEST, "the cluster has no certificate authority")
                : Outcome.done(state.withNodeTls());
    }

    private static Outcome<SecurityState> add(SecurityState state, String id, JoinToken token) {
        var tokens = new TreeMap<>(state.joinTokens());
        if (tokens.size() >= JOIN_TOKENS_MAX) {
            tokens.values().removeIf(old -> old.expiresAtMs() <= token.createdAtMs());
        }
        tokens.put(id, token);
        return tokens.size() <= JOIN_TOKENS_MAX
                ? Outcome.done(state.withJoinTokens(tokens))
                : Outcome.reject(INVALID_REQUEST, "a cluster has at most " + JOIN_TOKENS_MAX + " join tokens");
    }

    private static Outcome<SecurityState> use(SecurityState state, String id) {
        var tokens = new TreeMap<>(state.joinTokens());
        return tokens.remove(id) == null
                ? Outcome.reject(UNKNOWN_TOKEN, "the join token has been used or has expired")
                : Outcome.done(state.withJoinTokens(tokens));
    }

    private static Outcome<SecurityState> unknown(String user) {
        return Outcome.reject(UNKNOWN_USER, "unknown user " + user);
    }

    private static SecurityState superuser(SecurityState state, String user, boolean is) {
        var all = new TreeSet<>(state.superusers());
        if (is) {
            all.add(Acl.USER + user);
        } else {
            all.remove(Acl.USER + user);
        }
        return state.withSuperusers(all);
    }

    private static Outcome<SecurityState> alter(SecurityState state, AlterAcls alter) {
        for (var acl : alter.add()) {
            var problem = problem(acl);
            if (problem.isPresent()) {
                return Outcome.reject(INVALID_REQUEST, problem.get());
            }
        }
        var all = new TreeSet<>(state.acls());
        all.removeAll(new ArrayList<>(alter.remove()));
        all.addAll(alter.add());
        return all.size() <= ACLS_MAX
                ? Outcome.done(state.withAcls(all))
                : Outcome.reject(INVALID_REQUEST, "a cluster has at most " + ACLS_MAX + " ACLs");
    }

    private static Optional<String> problem(Acl acl) {
        var type = acl.principal().startsWith(Acl.GROUP) ? Acl.GROUP : Acl.USER;
        if (!acl.principal().startsWith(type)
                || acl.principal().equals(type)
                || acl.principal().equals(Acl.GROUP + Acl.ANY)) {
            return Optional.of(
                    "invalid principal \"" + acl.principal() + "\": expected User:NAME, User:* or Group:NAME");
        }
        if (acl.name().isEmpty()
                || acl.host().isEmpty()
                || acl.name().length() > SecurityState.NAME_CHARS_MAX
                || acl.host().length() > SecurityState.NAME_CHARS_MAX
                || acl.principal().length() > SecurityState.NAME_CHARS_MAX) {
            return Optional.of("the components of an ACL have 1 to " + SecurityState.NAME_CHARS_MAX + " characters");
        }
        if ((acl.principal() + acl.name() + acl.host()).chars().anyMatch(Character::isISOControl)) {
            return Optional.of("the components of an ACL have no control characters");
        }
        if (acl.resourceType() == Acl.ResourceType.CLUSTER && !acl.name().equals(Acl.CLUSTER_NAME)) {
            return Optional.of("the only resource name for the cluster in ACLs is " + Acl.CLUSTER_NAME);
        }
        return Optional.empty();
    }
}
