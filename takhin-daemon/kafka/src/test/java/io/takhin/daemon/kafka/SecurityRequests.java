package io.takhin.daemon.kafka;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/** Requests of the APIs for users and ACLs. */
final class SecurityRequests {

    private SecurityRequests() {}

    static Map<ApiKeys, Function<Short, ApiMessage>> all() {
        return Map.of(
                ApiKeys.DESCRIBE_ACLS,
                _ -> new DescribeAclsRequestData()
                        .setResourceTypeFilter(ResourceType.TOPIC.code())
                        .setPatternTypeFilter(PatternType.LITERAL.code())
                        .setOperation(AclOperation.ANY.code())
                        .setPermissionType(AclPermissionType.ANY.code()),
                ApiKeys.CREATE_ACLS,
                _ -> new CreateAclsRequestData()
                        .setCreations(List.of(new CreateAclsRequestData.AclCreation()
                                .setResourceType(ResourceType.TOPIC.code())
                                .setResourceName("t")
                                .setResourcePatternType(PatternType.LITERAL.code())
                                .setPrincipal("User:mallory")
                                .setHost("*")
                                .setOperation(AclOperation.ALL.code())
                                .setPermissionType(AclPermissionType.ALLOW.code()))),
                ApiKeys.DELETE_ACLS,
                _ -> new DeleteAclsRequestData()
                        .setFilters(List.of(new DeleteAclsRequestData.DeleteAclsFilter()
                                .setResourceTypeFilter(ResourceType.TOPIC.code())
                                .setPatternTypeFilter(PatternType.LITERAL.code())
                                .setOperation(AclOperation.ANY.code())
                                .setPermissionType(AclPermissionType.ANY.code()))),
                ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                _ -> new DescribeUserScramCredentialsRequestData()
                        .setUsers(List.of(new DescribeUserScramCredentialsRequestData.UserName().setName("mallory"))),
                ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                _ -> new AlterUserScramCredentialsRequestData()
                        .setDeletions(List.of(new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                                .setName("mallory")
                                .setMechanism((byte) 1))));
    }
}
