package io.takhin.daemon.port.security;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.security.Acl;
import io.takhin.daemon.core.security.SecurityState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IneffectiveAclsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        User:alice      | LITERAL  | orders  | 10.0.0.1        |
        User:*          | LITERAL  | *       | 0:0:0:0:0:0:0:1 |
        Group:interns   | LITERAL  | orders  | *               | oidc.issuer is not set
        User:oidc:alice | LITERAL  | orders  | *               | oidc.issuer is not set
        User:team-*     | LITERAL  | orders  | *               | compared literally
        User:alice      | LITERAL  | orders* | *               | only as the whole name
        User:alice      | PREFIXED | *       | *               | only as the whole name
        User:alice      | LITERAL  | orders  | localhost       | an IP address
        User:alice      | LITERAL  | a,b     | *               | no topic can have
        User:alice      | LITERAL  | orders  | ::1             | eight groups
        User:alice,bob  | LITERAL  | orders  | *               | each user needs
        User:CN=a,O=b   | LITERAL  | orders  | *               |
        """)
    void namesDenialsThatNoRequestMatches(
            String principal, Acl.Pattern pattern, String name, String host, String reason) {
        // Given
        var acl =
                new Acl(principal, Acl.Permission.DENY, Acl.Operation.ALL, Acl.ResourceType.TOPIC, pattern, name, host);

        // When
        var lines = new IneffectiveAcls(SecurityState.NONE, Optional.empty()).among(List.of(acl));

        // Then
        assertTrue(reason == null ? lines.isEmpty() : lines.toString().contains(reason), lines::toString);
    }
}
