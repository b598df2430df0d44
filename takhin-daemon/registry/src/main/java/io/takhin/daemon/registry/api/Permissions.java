package io.takhin.daemon.registry.api;

import io.takhin.common.json.RecordShape;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.daemon.port.security.AccessControl;
import io.takhin.daemon.port.security.Caller;
import io.takhin.daemon.registry.core.RegistryException;
import io.takhin.daemon.registry.core.RegistryException.Code;
import io.takhin.daemon.registry.core.RegistryImage;
import io.takhin.daemon.registry.core.Version;
import java.util.Optional;

/** What a caller may do with subjects. Methods throw a {@link RegistryException} for a missing permission. */
public record Permissions(AccessControl access, Caller caller) {

    /** Whether the sender may read a subject. Producers look schemas up, so the permission to write includes this. */
    public boolean shows(String subject) {
        return !access.active()
                || access.shows(caller, Operation.READ, ResourceType.SUBJECT, subject)
                || access.shows(caller, Operation.WRITE, ResourceType.SUBJECT, subject);
    }

    /** Requires the permission to read a subject, and returns the subject. The global settings need only a login. */
    public String readable(String subject) {
        if (subject.equals(RegistryImage.GLOBAL)) {
            requireLogin();
        } else if (!shows(subject)) {
            require(Operation.READ, subject);
        }
        return subject;
    }

    /** Requires a user, unless anonymous clients may use some subject. */
    public void requireLogin() {
        if (isAnonymous()
                && access.active()
                && !access.allowsAny(caller, Operation.READ, ResourceType.SUBJECT)
                && !access.allowsAny(caller, Operation.WRITE, ResourceType.SUBJECT)) {
            throw unauthenticated();
        }
    }

    /** Requires a permission on a subject, or on the cluster for {@link RegistryImage#GLOBAL}. Returns the subject. */
    public String require(Operation operation, String subject) {
        boolean global = subject.equals(RegistryImage.GLOBAL);
        if (access.active()
                && !access.allows(
                        caller,
                        operation,
                        global ? ResourceType.CLUSTER : ResourceType.SUBJECT,
                        global ? Acl.CLUSTER_NAME : subject)) {
            throw isAnonymous()
                    ? unauthenticated()
                    : Code.FORBIDDEN.because(caller.principal() + " is not allowed: " + RecordShape.enumName(operation)
                            + " on " + (global ? "the cluster" : "subject " + subject));
        }
        return subject;
    }

    private boolean isAnonymous() {
        return caller.principal().equals(Caller.ANONYMOUS);
    }

    private static RegistryException unauthenticated() {
        return Code.UNAUTHENTICATED.because("This cluster requires a login: send a user and password, or a token.");
    }

    /** A version with an id, from a subject that the caller may read; empty if no schema has the id. */
    public Optional<Version> holder(RegistryImage image, int id) {
        return image.uses(id)
                .filter(use -> shows(use.key().subject()))
                .findFirst()
                .or(() -> image.uses(id).findFirst().map(first -> {
                    readable(first.key().subject());
                    return first;
                }));
    }
}
