package io.takhin.common.admin.security;

import static io.takhin.common.admin.AdminMethod.Kind.CHANGE;
import static io.takhin.common.admin.AdminMethod.Kind.READ;

import io.takhin.common.admin.AdminMethod;
import java.util.List;

/** The methods for users, permissions and certificates. */
public final class SecurityMethods {

    public static final AdminMethod<UserList.Request, UserList.Reply> USER_LIST = new AdminMethod<>(
            "user.list", UserList.Request.class, UserList.Reply.class, READ, "Lists the cluster's users by name.");

    public static final AdminMethod<UserPut.Request, UserPut.Reply> USER_PUT = new AdminMethod<>(
            "user.put",
            UserPut.Request.class,
            UserPut.Reply.class,
            CHANGE,
            "Creates a user, or changes a user's password.");

    public static final AdminMethod<UserDelete.Request, UserDelete.Reply> USER_DELETE = new AdminMethod<>(
            "user.delete",
            UserDelete.Request.class,
            UserDelete.Reply.class,
            CHANGE,
            "Deletes users and closes their connections.");

    public static final AdminMethod<AclList.Request, AclList.Reply> ACL_LIST = new AdminMethod<>(
            "acl.list", AclList.Request.class, AclList.Reply.class, READ, "Lists the access control list.");

    public static final AdminMethod<AclAlter.Request, AclAlter.Reply> ACL_ALTER = new AdminMethod<>(
            "acl.alter",
            AclAlter.Request.class,
            AclAlter.Reply.class,
            CHANGE,
            "Adds and removes entries of the access control list in one atomic change.");

    public static final AdminMethod<QuotaList.Request, QuotaList.Reply> QUOTA_LIST = new AdminMethod<>(
            "quota.list", QuotaList.Request.class, QuotaList.Reply.class, READ, "Lists the quotas of clients.");

    public static final AdminMethod<QuotaAlter.Request, QuotaAlter.Reply> QUOTA_ALTER = new AdminMethod<>(
            "quota.alter",
            QuotaAlter.Request.class,
            QuotaAlter.Reply.class,
            CHANGE,
            "Sets and removes limits on what clients can use of each node.");

    public static final AdminMethod<SecurityStatus.Request, SecurityStatus> SECURITY_STATUS = new AdminMethod<>(
            "security.status",
            SecurityStatus.Request.class,
            SecurityStatus.class,
            READ,
            "Returns the cluster's security settings.");

    public static final AdminMethod<AnonymousClientList.Request, AnonymousClientList.Reply> ANONYMOUS_CLIENTS =
            new AdminMethod<>(
                    "security.anonymous-clients",
                    AnonymousClientList.Request.class,
                    AnonymousClientList.Reply.class,
                    READ,
                    "Lists clients of the answering node that sent requests without a login.");

    public static final AdminMethod<SecurityAuthorize.Request, SecurityAuthorize.Reply> SECURITY_AUTHORIZE =
            new AdminMethod<>(
                    "security.authorize",
                    SecurityAuthorize.Request.class,
                    SecurityAuthorize.Reply.class,
                    CHANGE,
                    "Sets the authorization mode: whether permissions are ignored, logged or enforced.");

    public static final AdminMethod<UserLogin.Request, TokenCreate.Reply> LOGIN = new AdminMethod<>(
            "login",
            UserLogin.Request.class,
            TokenCreate.Reply.class,
            CHANGE,
            "Checks a user's password and returns a token that is valid for 12 hours.");

    public static final AdminMethod<OidcLogin.DescribeRequest, OidcLogin.Description> OIDC_DESCRIBE = new AdminMethod<>(
            "oidc.describe",
            OidcLogin.DescribeRequest.class,
            OidcLogin.Description.class,
            READ,
            "Returns how the web UI logs in at the identity provider.");

    public static final AdminMethod<OidcLogin.Request, TokenCreate.Reply> OIDC_LOGIN = new AdminMethod<>(
            "oidc.login",
            OidcLogin.Request.class,
            TokenCreate.Reply.class,
            CHANGE,
            "Exchanges an authorization code of the web UI for a token of the identity provider. The token has no id,"
                    + " and can't be revoked.");

    public static final AdminMethod<TokenCreate.Request, TokenCreate.Reply> TOKEN_CREATE = new AdminMethod<>(
            "token.create",
            TokenCreate.Request.class,
            TokenCreate.Reply.class,
            CHANGE,
            "Creates a token for a user, for use in scripts.");

    public static final AdminMethod<TokenList.Request, TokenList.Reply> TOKEN_LIST = new AdminMethod<>(
            "token.list", TokenList.Request.class, TokenList.Reply.class, READ, "Lists valid tokens.");

    public static final AdminMethod<TokenRevoke.Request, TokenRevoke.Reply> TOKEN_REVOKE = new AdminMethod<>(
            "token.revoke", TokenRevoke.Request.class, TokenRevoke.Reply.class, CHANGE, "Revokes a token immediately.");

    public static final AdminMethod<CaCreate.Request, CaCreate.Reply> CA_CREATE = new AdminMethod<>(
            "security.create-ca",
            CaCreate.Request.class,
            CaCreate.Reply.class,
            CHANGE,
            "Creates the certificate authority of an existing cluster, which then issues certificates to its"
                    + " nodes.");

    public static final AdminMethod<NodeTlsRequire.Request, NodeTlsRequire.Reply> NODE_TLS_REQUIRE = new AdminMethod<>(
            "security.require-node-tls",
            NodeTlsRequire.Request.class,
            NodeTlsRequire.Reply.class,
            CHANGE,
            "Makes nodes accept only TLS connections from each other. This can't be undone.");

    public static final AdminMethod<JoinTokenCreate.Request, JoinTokenCreate.Reply> JOIN_TOKEN = new AdminMethod<>(
            "security.join-token",
            JoinTokenCreate.Request.class,
            JoinTokenCreate.Reply.class,
            CHANGE,
            "Creates a token that admits one new node and is valid for an hour.");

    public static final AdminMethod<NodeJoin.Request, NodeJoin.Reply> JOIN = new AdminMethod<>(
            "security.join",
            NodeJoin.Request.class,
            NodeJoin.Reply.class,
            CHANGE,
            "Issues a certificate to a new node and adds it to the cluster.");

    private SecurityMethods() {}

    /** All of them, in the order of the reference. */
    public static List<AdminMethod<?, ?>> all() {
        return List.of(
                USER_LIST,
                USER_PUT,
                USER_DELETE,
                ACL_LIST,
                ACL_ALTER,
                QUOTA_LIST,
                QUOTA_ALTER,
                SECURITY_STATUS,
                ANONYMOUS_CLIENTS,
                SECURITY_AUTHORIZE,
                LOGIN,
                OIDC_DESCRIBE,
                OIDC_LOGIN,
                TOKEN_CREATE,
                TOKEN_LIST,
                TOKEN_REVOKE,
                CA_CREATE,
                NODE_TLS_REQUIRE,
                JOIN_TOKEN,
                JOIN);
    }
}
