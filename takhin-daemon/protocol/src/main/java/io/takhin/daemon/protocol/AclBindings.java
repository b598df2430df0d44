package io.takhin.daemon.protocol;

import io.takhin.common.security.Acl;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Converts ACLs from and to Kafka's classes. */
public final class AclBindings {

    private AclBindings() {}

    /** Whether Kafka has the type of an entry's resource. */
    public static boolean exists(Acl acl) {
        return acl.resourceType() != Acl.ResourceType.SUBJECT;
    }

    public static AclBinding of(Acl acl) {
        return new AclBinding(
                new ResourcePattern(
                        ResourceType.valueOf(acl.resourceType().name()),
                        acl.name(),
                        PatternType.valueOf(acl.pattern().name())),
                new AccessControlEntry(
                        acl.principal(),
                        acl.host(),
                        AclOperation.valueOf(acl.operation().name()),
                        AclPermissionType.valueOf(acl.permission().name())));
    }

    /**
     * Converts from Kafka's class.
     *
     * @throws IllegalArgumentException for a type or an operation that is only valid in filters, such as ANY
     */
    public static Acl acl(AclBinding binding) {
        return new Acl(
                binding.entry().principal(),
                Acl.Permission.valueOf(binding.entry().permissionType().name()),
                Acl.Operation.valueOf(binding.entry().operation().name()),
                Acl.ResourceType.valueOf(binding.pattern().resourceType().name()),
                Acl.Pattern.valueOf(binding.pattern().patternType().name()),
                binding.pattern().name(),
                binding.entry().host());
    }
}
