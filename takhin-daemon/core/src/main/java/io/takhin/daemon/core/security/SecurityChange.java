package io.takhin.daemon.core.security;

import io.takhin.common.security.Acl;
import io.takhin.common.security.Authorization;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A change of {@link SecurityState}. The names of the types and their components are part of the command log's format.
 */
public sealed interface SecurityChange {

    /**
     * Sets and removes keys of a user. A user without keys is deleted. New keys revoke the user's tokens.
     *
     * @param user the name
     * @param set keys by mechanism
     * @param remove mechanisms
     * @param superuser whether the user has all permissions; null for no change
     * @param keepTokens true if new keys do not revoke the tokens; null otherwise
     */
    record AlterUser(
            String user,
            Map<String, ScramKeys> set,
            List<String> remove,
            @Nullable Boolean superuser,
            @Nullable Boolean keepTokens)
            implements SecurityChange {
        /** Copies the collections. */
        public AlterUser {
            set = Map.copyOf(set);
            remove = List.copyOf(remove);
        }

        /** A change whose new keys revoke the tokens. */
        public AlterUser(String user, Map<String, ScramKeys> set, List<String> remove, @Nullable Boolean superuser) {
            this(user, set, remove, superuser, null);
        }
    }

    /** Deletes a user and its superuser rights. Its ACLs remain, as in Kafka. */
    record DeleteUser(String user) implements SecurityChange {}

    /** Adds and removes ACLs. Adding an existing entry or removing a missing one is not an error. */
    record AlterAcls(List<Acl> add, List<Acl> remove) implements SecurityChange {
        /** Copies the lists. */
        public AlterAcls {
            add = List.copyOf(add);
            remove = List.copyOf(remove);
        }
    }

    /**
     * Adds a token. Expired tokens are removed if the cluster has the maximum number of tokens. If the user then has
     * too many, the tokens that would expire first are revoked.
     *
     * @param id a random id
     * @param token the token without its secret
     */
    record AddToken(String id, AccessToken token) implements SecurityChange {}

    /** Revokes a token. */
    record RevokeToken(String id) implements SecurityChange {}

    /** Installs the cluster's certificate authority. This can't be undone. */
    record InstallCa(CertificateAuthority ca) implements SecurityChange {}

    /** Makes nodes accept only TLS connections from each other. This can't be undone. */
    record RequireNodeTls() implements SecurityChange {}

    /** Adds a token for a new node; expired ones are removed. */
    record AddJoinToken(String id, JoinToken token) implements SecurityChange {}

    /** Invalidates a join token after its use. */
    record UseJoinToken(String id) implements SecurityChange {}

    /**
     * Sets and removes limits of a {@link ClientQuota}. A quota without limits is deleted.
     *
     * @param set values by Kafka's names
     * @param remove names; removing a missing one is not an error
     */
    record AlterQuota(
            @Nullable String user,
            @Nullable String clientId,
            @Nullable String address,
            Map<String, Double> set,
            List<String> remove)
            implements SecurityChange {
        /** Copies the collections. */
        public AlterQuota {
            set = Map.copyOf(set);
            remove = List.copyOf(remove);
        }
    }

    /** Sets the authorization mode. */
    record SetAuthorization(Authorization authorization) implements SecurityChange {}
}
