package io.takhin.daemon.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.security.Acl;
import io.takhin.daemon.core.security.SecurityMachine;
import io.takhin.daemon.protocol.AclBindings;
import io.takhin.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AclRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        true  | DENY  | TOPIC            | LITERAL  | orders    |
        true  | ALLOW | TOPIC            | LITERAL  | orders    |
        true  | DENY  | TOPIC            | LITERAL  | orders-eu | orders-eu
        true  | DENY  | TOPIC            | PREFIXED | ord       | orders-eu
        true  | ALLOW | TOPIC            | LITERAL  | *         | orders-eu users
        true  | ALLOW | TOPIC            | PREFIXED | us        | us
        true  | ALLOW | GROUP            | LITERAL  | billing   |
        true  | DENY  | TRANSACTIONAL_ID | LITERAL  | shop      |
        false | DENY  | TOPIC            | LITERAL  | orders    |
        false | ALLOW | CLUSTER          | LITERAL  | kafka-cluster |
        false | DENY  | GROUP            | LITERAL  | billing   |
        false | ALLOW | GROUP            | LITERAL  | billing   | billing
        """)
    void changesNothingForATopicThatHasMoved(
            boolean byThisMirror,
            Acl.Permission permission,
            Acl.ResourceType type,
            Acl.Pattern pattern,
            String name,
            String expected)
            throws IOException {
        // Given
        var rules = new AclRules(Set.of("orders"), Set.of("orders-eu", "users"), byThisMirror);

        // When
        var acl = new Acl("User:shop", permission, Acl.Operation.ALL, type, pattern, name, Acl.ANY);
        var following = rules.following(Set.of(acl), Set.of()).get(acl);

        // Then
        assertEquals(
                Objects.toString(expected, ""),
                following.stream().map(Acl::name).collect(Collectors.joining(" ")));
    }

    @Test
    void grantsNoMoreThanTheSourceAndTheSameForCopiesAndNothingForOwnTopics() throws IOException {
        var names = List.of("a", "ab", "abc", "ac", "b", "ba");
        var types = List.of(Acl.ResourceType.TOPIC, Acl.ResourceType.GROUP);
        Seeds.byDefault(1, 2000).forEach(seed -> {
            // Given
            var random = new Random(seed);
            var topics = new ArrayList<>(names);
            Collections.shuffle(topics, random);
            var rules = new AclRules(Set.of(topics.getFirst()), Set.copyOf(topics.subList(1, 3)), random.nextBoolean());
            var source = new HashSet<Acl>();
            for (int n = 0; n < 6; n++) {
                boolean all = random.nextInt(5) == 0;
                source.add(new Acl(
                        List.of("User:*", "User:shop", "User:other").get(random.nextInt(3)),
                        random.nextInt(3) == 0 ? Acl.Permission.DENY : Acl.Permission.ALLOW,
                        Acl.Operation.ALL,
                        types.get(random.nextInt(2)),
                        (all || random.nextBoolean()) ? Acl.Pattern.LITERAL : Acl.Pattern.PREFIXED,
                        all ? Acl.ANY : names.get(random.nextInt(names.size())),
                        Acl.ANY));
            }

            // When
            var here = rules.following(source, Set.of()).values().stream()
                    .flatMap(List::stream)
                    .toList();

            // Then
            var allowed = Set.of(Acl.Permission.ALLOW);
            types.forEach(type -> names.forEach(name -> assertTrue(
                    !effects(here, type, name).equals(allowed)
                            || effects(source, type, name).equals(allowed),
                    name)));
            rules.copies()
                    .forEach(name -> assertEquals(
                            effects(source, Acl.ResourceType.TOPIC, name),
                            effects(here, Acl.ResourceType.TOPIC, name)));
            assertEquals(Set.of(), effects(here, Acl.ResourceType.TOPIC, topics.getFirst()));
        });
    }

    /** What entries say about the user shop, by Kafka's matching of resources. */
    private static Set<Acl.Permission> effects(Collection<Acl> acls, Acl.ResourceType type, String name) {
        var filter = new ResourcePatternFilter(ResourceType.valueOf(type.name()), name, PatternType.MATCH);
        return acls.stream()
                .filter(acl -> !acl.principal().equals("User:other")
                        && filter.matches(AclBindings.of(acl).pattern()))
                .map(Acl::permission)
                .collect(Collectors.toSet());
    }

    @Test
    void refusesToExpandBeyondTheLimitOfACluster() {
        var copies = IntStream.rangeClosed(0, SecurityMachine.ACLS_MAX)
                .mapToObj(n -> "t" + n)
                .collect(Collectors.toSet());
        var all = new Acl(
                "User:shop",
                Acl.Permission.ALLOW,
                Acl.Operation.READ,
                Acl.ResourceType.TOPIC,
                Acl.Pattern.LITERAL,
                Acl.ANY,
                Acl.ANY);

        assertThrows(
                IOException.class, () -> new AclRules(Set.of("orders"), copies, true).following(Set.of(all), Set.of()));
    }
}
