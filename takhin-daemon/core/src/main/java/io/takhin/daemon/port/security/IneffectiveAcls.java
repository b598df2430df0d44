package io.takhin.daemon.port.security;

import io.takhin.common.security.Acl;
import io.takhin.daemon.core.security.SecurityState;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds ACLs that can't have their apparent effect. They are valid in Kafka, and may precede a change of the
 * configuration, so they are reported and not refused.
 *
 * @param provider the identity provider of this node
 */
public record IneffectiveAcls(SecurityState state, Optional<IdentityProvider> provider) {

    /**
     * Matches the valid hosts of an ACL: the wildcard, an address range, or an address in the form of
     * {@link java.net.InetAddress#getHostAddress}, with which the host is compared as text.
     */
    private static final Pattern HOST =
            Pattern.compile("\\*|\\d+(\\.\\d+){3}|[0-9a-f]+(:[0-9a-f]+){7}(%.+)?|[0-9a-fA-F.:]+/\\d+");

    private static final Pattern TOPIC = Pattern.compile("[a-zA-Z0-9._*-]+");

    /** Matches a user name with commas that is neither the subject of a certificate nor from the identity provider. */
    private static final Pattern USER_LIST = Pattern.compile(Acl.USER + "(?!" + Acl.PROVIDER_PREFIX + ")[^=,]*,[^=]*");

    /** A line for each of these entries that has no effect. */
    public List<String> among(List<Acl> acls) {
        return acls.stream()
                .flatMap(acl ->
                        reason(acl).map(reason -> "\"" + acl.text() + "\" may have no effect: " + reason).stream())
                .toList();
    }

    /** The cluster's entries that have no effect, or whose effect depends on the tokens that arrive. */
    public List<Acl> candidates() {
        return state.acls().stream()
                .filter(acl ->
                        acl.principal().startsWith(Acl.GROUP) || reason(acl).isPresent())
                .toList();
    }

    /** The health problem that reports the {@link #candidates}; empty if all of them can take effect. */
    public Optional<String> problem(List<Acl> candidates) {
        var all = among(candidates);
        return all.stream()
                .findFirst()
                .map(first -> "the ACL " + first + (all.size() == 1 ? "" : "; " + (all.size() - 1) + " more too"));
    }

    private Optional<String> reason(Acl acl) {
        var principal = acl.principal();
        boolean group = principal.startsWith(Acl.GROUP);
        if (provider.isEmpty() && (group || principal.startsWith(Acl.USER + Acl.PROVIDER_PREFIX))) {
            return Optional.of("oidc.issuer is not set");
        }
        if (principal.endsWith(Acl.ANY) && !principal.equals(Acl.USER + Acl.ANY)) {
            return Optional.of("principals are compared literally, except for User:*");
        }
        if (USER_LIST.matcher(principal).matches()
                && !state.users().containsKey(principal.substring(Acl.USER.length()))) {
            return Optional.of("no user has this name; each user needs an entry of its own");
        }
        if (acl.name().contains(Acl.ANY) && !(acl.name().equals(Acl.ANY) && acl.pattern() == Acl.Pattern.LITERAL)) {
            return Optional.of("* is a wildcard only as the whole name; use a prefix without it");
        }
        if (acl.resourceType() == Acl.ResourceType.TOPIC
                && !TOPIC.matcher(acl.name()).matches()) {
            return Optional.of("no topic can have this name; each topic needs an entry of its own");
        }
        if (!HOST.matcher(acl.host()).matches()) {
            return Optional.of("the host must be an IP address, for IPv6 with all eight groups in lower case");
        }
        if (acl.permission() == Acl.Permission.DENY && state.superusers().contains(principal)) {
            return Optional.of("nothing is denied to a superuser");
        }
        return group
                ? provider.flatMap(known -> known.unrecognized(principal.substring(Acl.GROUP.length())))
                : Optional.empty();
    }
}
