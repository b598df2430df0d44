package io.takhin.cli.user;

/**
 * The result of {@code takhin login}.
 *
 * @param token the token, empty to connect without a login
 * @param ca the certificate of the cluster's CA in PEM, empty for plain connections
 */
public record SavedLogin(String token, String ca) {

    /** No login. */
    public static final SavedLogin NONE = new SavedLogin("", "");

    /** Omits the token. */
    @Override
    public String toString() {
        return token.isEmpty() ? "no login" : "a login";
    }
}
