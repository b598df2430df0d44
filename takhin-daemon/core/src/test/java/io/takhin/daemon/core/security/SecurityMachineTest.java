package io.takhin.daemon.core.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.security.Acl;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.security.SecurityChange.AddJoinToken;
import io.takhin.daemon.core.security.SecurityChange.AddToken;
import io.takhin.daemon.core.security.SecurityChange.AlterAcls;
import io.takhin.daemon.core.security.SecurityChange.AlterUser;
import io.takhin.daemon.core.security.SecurityChange.DeleteUser;
import io.takhin.daemon.core.security.SecurityChange.UseJoinToken;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Names that could mislead an operator, and tokens that are used twice. */
class SecurityMachineTest {

    private static final String LONG = "x".repeat(256);

    private SecurityState state = SecurityState.NONE;

    private void apply(SecurityChange change) {
        if (SecurityMachine.decide(state, change, "c2VjcmV0") instanceof Outcome.Done<SecurityState>(var next)) {
            state = next;
        } else {
            throw new AssertionError(change + " was rejected");
        }
    }

    private Rejection rejection(SecurityChange change) {
        return assertInstanceOf(Outcome.Rejected.class, SecurityMachine.decide(state, change, "c2VjcmV0"))
                .rejection();
    }

    private static AlterUser user(String name) {
        return new AlterUser(
                name, Map.of("SCRAM-SHA-256", new ScramKeys("", "", "", ScramKeys.ITERATIONS_MIN)), List.of(), true);
    }

    private static AlterAcls acl(String principal, String name) {
        return new AlterAcls(
                List.of(new Acl(
                        principal,
                        Acl.Permission.ALLOW,
                        Acl.Operation.READ,
                        Acl.ResourceType.TOPIC,
                        Acl.Pattern.PREFIXED,
                        name,
                        Acl.ANY)),
                List.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "*", "ANONYMOUS", "local:root", "a\nb", "a\u0000", "\u001b[2J", "\u0085"})
    void refusesUserNamesThatMeanSomethingElse(String name) {
        assertEquals(Rejection.Reason.INVALID_REQUEST, rejection(user(name)).reason());
        assertEquals(Rejection.Reason.INVALID_REQUEST, rejection(user(LONG)).reason());
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice", "анна", "CN=a, O=b", "a:b", "with space", "User:alice", "🐙"})
    void acceptsOtherNames(String name) {
        // When
        apply(user(name));
        apply(acl(Acl.USER + name, name));

        // Then
        assertTrue(state.users().containsKey(name));
        assertEquals(List.of(Acl.USER + name), state.superusers());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "User:", "alice", "Node:1", "user:alice", "User:a\nb"})
    void refusesAclsWithoutAUser(String principal) {
        assertEquals(
                Rejection.Reason.INVALID_REQUEST,
                rejection(acl(principal, "orders")).reason());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a\rb", "\u001b]0;"})
    void refusesAclsForNamesThatNoResourceHas(String name) {
        assertEquals(
                Rejection.Reason.INVALID_REQUEST,
                rejection(acl("User:alice", name)).reason());
        assertEquals(
                Rejection.Reason.INVALID_REQUEST,
                rejection(acl("User:alice", LONG)).reason());
    }

    @Test
    void acceptsAJoinTokenOnce() {
        // Given
        apply(new AddJoinToken("t", new JoinToken(4, "hash", 0, 1000)));

        // When
        apply(new UseJoinToken("t"));

        // Then
        assertEquals(
                Rejection.Reason.UNKNOWN_TOKEN, rejection(new UseJoinToken("t")).reason());
    }

    @Test
    void deletesTokensAndRightsWithTheUser() {
        // Given
        apply(user("alice"));
        apply(new AddToken("t", new AccessToken("alice", "hash", 0, 1000)));

        // When
        apply(new DeleteUser("alice"));

        // Then
        assertEquals(Map.of(), state.tokens());
        assertEquals(List.of(), state.superusers());
        assertEquals(
                Rejection.Reason.UNKNOWN_USER,
                rejection(new AddToken("u", new AccessToken("alice", "hash", 0, 1000)))
                        .reason());
    }

    private void addTokens(String user, int from, int to, long expiresAtMs) {
        for (int i = from; i < to; i++) {
            apply(new AddToken(user + i, new AccessToken(user, "hash", 0, expiresAtMs + i)));
        }
    }

    private long tokensOf(String user) {
        return state.tokens().values().stream()
                .filter(token -> token.user().equals(user))
                .count();
    }

    @Test
    void revokesTheTokenThatWouldExpireFirstWhenAUserHasTooMany() {
        // Given
        apply(user("alice"));
        apply(user("bob"));
        addTokens("bob", 0, 1, 0);
        apply(new AddToken("script", new AccessToken("alice", "hash", 0, 1_000_000)));

        // When
        addTokens("alice", 0, SecurityMachine.USER_TOKENS_MAX + 7, 1000);

        // Then
        assertEquals(SecurityMachine.USER_TOKENS_MAX, tokensOf("alice"));
        assertEquals(1, tokensOf("bob"));
        assertTrue(state.tokens().keySet().containsAll(Set.of("script", "alice106", "alice8")));
        assertFalse(state.tokens().containsKey("alice7"));
    }

    @Test
    void manyUsersTogetherCannotUseUpAllTokens() {
        // Given
        int users = SecurityMachine.TOKENS_MAX / SecurityMachine.USER_TOKENS_MAX;
        var tokens = new TreeMap<String, AccessToken>();
        for (int i = 0; i < SecurityMachine.TOKENS_MAX; i++) {
            tokens.put("t" + i, new AccessToken("mallory" + i % users, "hash", 0, 1000 + i));
        }
        apply(user("alice"));
        state = state.withTokens(tokens);

        // When
        addTokens("alice", 0, 2, 1);

        // Then
        assertEquals(2, tokensOf("alice"));
        assertEquals(SecurityMachine.TOKENS_MAX, state.tokens().size());
    }

    @Test
    void aNewPasswordRevokesTheTokensUnlessAskedOtherwise() {
        // Given
        apply(user("alice"));
        apply(user("bob"));
        addTokens("alice", 0, 2, 1000);
        addTokens("bob", 0, 1, 1000);
        var keys = user("alice").set();

        // When
        apply(new AlterUser("alice", Map.of(), List.of(), false));
        apply(new AlterUser("alice", keys, List.of(), null, true));
        // Then
        assertEquals(2, tokensOf("alice"));

        // When
        apply(new AlterUser("alice", keys, List.of(), null));
        // Then
        assertEquals(0, tokensOf("alice"));
        assertEquals(1, tokensOf("bob"));
    }

    @Test
    void aNodeWhoseClockIsAheadDeletesNoTokens() {
        // Given
        apply(user("alice"));
        apply(new AddToken("t", new AccessToken("alice", "hash", 0, 1000)));
        apply(new AddJoinToken("j", new JoinToken(4, "hash", 0, 1000)));

        // When
        apply(new AddToken("u", new AccessToken("alice", "hash", 5000, 6000)));
        apply(new AddJoinToken("k", new JoinToken(5, "hash", 5000, 6000)));

        // Then
        assertEquals(Set.of("t", "u"), state.tokens().keySet());
        assertEquals(Set.of("j", "k"), state.joinTokens().keySet());
    }
}
