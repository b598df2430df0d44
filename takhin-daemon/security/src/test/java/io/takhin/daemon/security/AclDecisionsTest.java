package io.takhin.daemon.security;

import static io.takhin.common.security.Acl.Operation.DESCRIBE;
import static io.takhin.common.security.Acl.Operation.READ;
import static io.takhin.common.security.Acl.Operation.WRITE;
import static io.takhin.common.security.Acl.Permission.ALLOW;
import static io.takhin.common.security.Acl.Permission.DENY;
import static io.takhin.common.security.Acl.ResourceType.TOPIC;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.security.Acl;
import io.takhin.daemon.port.security.Caller;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AclDecisionsTest {

    private final AclDecisions acls = new AclDecisions();

    private static Acl acl(Acl.Permission permission, String principal, Acl.Operation operation, String topic) {
        return new Acl(principal, permission, operation, TOPIC, Acl.Pattern.LITERAL, topic, Acl.ANY);
    }

    private static Caller caller(String user, String... groups) {
        return new Caller(Acl.USER + user, InetAddress.getLoopbackAddress(), false, Set.of(groups));
    }

    @Test
    void allowsWhatAnyGroupIsAllowed() {
        // When
        acls.load(List.of(acl(ALLOW, "Group:shop", READ, "orders"), acl(ALLOW, "User:ops", READ, "payroll")));

        // Then
        assertTrue(acls.allow(caller("oidc:a", "other", "shop"), READ, TOPIC, "orders"));
        assertTrue(acls.allowAny(caller("oidc:a", "shop"), READ, TOPIC));
        assertFalse(acls.allow(caller("oidc:a", "shop"), WRITE, TOPIC, "orders"));
        assertFalse(acls.allow(caller("shop"), READ, TOPIC, "orders"));
        assertFalse(acls.allow(caller("oidc:a", "ops", "User:ops", "*"), READ, TOPIC, "payroll"));
    }

    @Test
    void letsADenialOfTheUserOrOfAnyGroupPrevail() {
        // When
        acls.load(List.of(
                acl(ALLOW, "Group:shop", READ, Acl.ANY),
                acl(ALLOW, "User:oidc:a", READ, Acl.ANY),
                acl(DENY, "Group:interns", READ, "payroll"),
                acl(DENY, "Group:banned", READ, Acl.ANY),
                acl(DENY, "User:oidc:b", READ, "payroll")));

        // Then
        assertFalse(acls.allow(caller("oidc:a", "interns"), READ, TOPIC, "payroll"));
        assertFalse(acls.allow(caller("oidc:b", "shop"), READ, TOPIC, "payroll"));
        assertFalse(acls.allow(caller("oidc:c", "shop", "interns"), READ, TOPIC, "payroll"));
        assertFalse(acls.allowAny(caller("oidc:c", "shop", "banned"), READ, TOPIC));
        assertTrue(acls.allow(caller("oidc:c", "shop", "interns"), READ, TOPIC, "orders"));
        assertTrue(acls.allow(caller("oidc:c", "shop", "interns"), DESCRIBE, TOPIC, "payroll"));
    }
}
