package io.takhin.daemon.kafka.access;

import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.SimpleHandler;
import io.takhin.daemon.port.Metadata;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/** The APIs that manage users, ACLs and quotas, used by {@code kafka-acls} and {@code kafka-configs}. */
public final class SecurityHandlers {

    private SecurityHandlers() {}

    public static List<ApiHandler<?>> of(Metadata backend) {
        var acls = new AclHandlers(backend);
        var quotas = new QuotaHandlers(backend);
        var scram = new ScramHandlers(backend);
        return List.of(
                new SimpleHandler<>(ApiKeys.DESCRIBE_ACLS, acls::describe),
                new SimpleHandler<>(ApiKeys.CREATE_ACLS, acls::create),
                new SimpleHandler<>(ApiKeys.DELETE_ACLS, acls::delete),
                new SimpleHandler<>(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, scram::describe),
                new SimpleHandler<>(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, scram::alter),
                new SimpleHandler<>(ApiKeys.DESCRIBE_CLIENT_QUOTAS, quotas::describe),
                new SimpleHandler<>(ApiKeys.ALTER_CLIENT_QUOTAS, quotas::alter));
    }
}
