package io.takhin.daemon.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.security.AclList;
import io.takhin.common.admin.security.QuotaList;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.TokenList;
import io.takhin.common.admin.security.UserList;
import io.takhin.common.error.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class CurrentListsTest {

    static List<Arguments> lists() {
        return List.of(
                Arguments.of(SecurityMethods.USER_LIST, new UserList.Request()),
                Arguments.of(SecurityMethods.ACL_LIST, new AclList.Request()),
                Arguments.of(SecurityMethods.QUOTA_LIST, new QuotaList.Request()),
                Arguments.of(SecurityMethods.TOKEN_LIST, new TokenList.Request()));
    }

    @ParameterizedTest
    @MethodSource("lists")
    <Q extends Record> void aNodeThatMayHaveMissedAChangeListsNothing(AdminMethod<Q, ?> method, Q request)
            throws IOException {
        try (var setup = AdminSetup.usual()) {
            // Given
            setup.client.call(method, request, AdminSetup.TIMEOUT);

            // When
            setup.backend.unconfirmed = true;

            // Then
            var error = AdminSetup.error(() -> setup.client.call(method, request, Duration.ofSeconds(2)));
            assertEquals(ErrorCode.NO_LEADER, error.code());
        }
    }
}
