package io.takhin.cli.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.cli.fake.Replies;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.security.AclAlter;
import io.takhin.common.admin.security.AclList;
import io.takhin.common.admin.security.Quota;
import io.takhin.common.admin.security.QuotaAlter;
import io.takhin.common.admin.security.QuotaList;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.UserDelete;
import io.takhin.common.admin.security.UserList;
import io.takhin.common.admin.security.UserPut;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.admin.topic.TopicAlter;
import io.takhin.common.admin.topic.TopicDefaults;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.admin.topic.TopicDefinitions;
import io.takhin.common.admin.topic.TopicList;
import io.takhin.common.admin.topic.TopicSetDefaults;
import io.takhin.common.admin.topic.TopicSummary;
import io.takhin.common.security.Acl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reading the file and refusing impossible changes. OperatorIT tests the changes with a daemon. */
class ApplyTest {

    private static final Acl READ = new Acl(
            "User:shop",
            Acl.Permission.ALLOW,
            Acl.Operation.READ,
            Acl.ResourceType.TOPIC,
            Acl.Pattern.LITERAL,
            "orders",
            "*");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topics: [{name: a, partition: 1}]|2|$.topics[0]: unknown member \"partition\"",
                "topics: [{name: a.b}, {name: a_b}]|2|topics a.b and a_b collide",
                "topics: [{name: a, partitions: many}]|2|$.topics[0].partitions: expected a whole number",
                "topics: [{name: a}, {name: a}]|2|topic a is in the file twice",
                "topics: [{name: a, partitions: 010}]|2|write 010 without leading zeros",
                "topics: [{name: a, name: b}]|2|:1: invalid YAML: Duplicate Object property \"name\"",
                "topics: [{name: a|2|invalid YAML",
                "topics: [{name: orders, partitions: 1}]|4|partitions can't be removed",
                "users: [{name: shop}]|4|user shop does not exist, and the file has no password for it",
                "users: [{name: shop, password: secret}]|2|unknown member \"password\"",
                "users: [{name: shop, passwordVariable: UNSET}]|2|UNSET is not set",
                "users: [{name: shop, passwordFile: /missing}]|2|no such file: /missing",
                "users: [{name: ops}, {name: ops}]|2|user ops is in the file twice",
                "acls: [{principal: 'User:shop', operation: read}]|2|has no name of a resource",
                "acls: [{principal: 'User:shop', operation: look, name: a}]|2|expected one of all, read"
            })
    void changesNothingIfTheFileIsWrong(String yaml, int exit, String problem) {
        // When
        var cli = new CliRun(cluster()).in(yaml);
        var code = cli.run("apply", "-f", "-");

        // Then
        assertEquals(exit, code.code(), cli.err());
        assertTrue(cli.err().contains(problem), cli.err());
    }

    @Test
    void exportsAndAppliesTopicDefaults() {
        // Given
        var client = cluster()
                .answer(AdminMethods.TOPIC_DEFAULTS, new TopicDefaults.Reply(Map.of("segment.ms", "60000")))
                .answer(
                        AdminMethods.TOPIC_SET_DEFAULTS,
                        new TopicSetDefaults.Reply(Change.CHANGED, false, List.of(), null, null));
        var exported = new CliRun(client);
        assertEquals(ExitCode.OK, exported.run("export", "--only", "defaults"), exported.err());
        var same = new CliRun(client).in(exported.out());
        var other = new CliRun(client).in("defaults: {retention.ms: -1}");

        // When
        var sameCode = same.run("apply", "-f", "-", "--prune");
        var otherCode = other.run("apply", "-f", "-", "--prune", "--yes");

        // Then
        assertEquals(List.of(ExitCode.OK, ExitCode.OK), List.of(sameCode, otherCode), same.err() + other.err());
        assertEquals("unchanged: the cluster already has this state\n", same.out());
        assertEquals(
                new TopicSetDefaults.Request(Map.of("retention.ms", "-1"), List.of("segment.ms"), false),
                client.requests().getLast());
    }

    @Test
    void asksBeforeItResetsAConfigThatIsNotInTheFile() {
        // Given
        var client = cluster()
                .answer(AdminMethods.TOPIC_DEFAULTS, new TopicDefaults.Reply(Map.of("retention.ms", "-1")))
                .answer(
                        AdminMethods.TOPIC_SET_DEFAULTS,
                        new TopicSetDefaults.Reply(Change.CHANGED, true, List.of(), null, null));
        var cli = new CliRun(client).in("defaults: {}");

        // When
        var code = cli.run("apply", "-f", "-", "--prune");

        // Then
        assertEquals(ExitCode.REFUSED, code);
        assertTrue(cli.err().contains("config retention.ms of the defaults"), cli.err());
        assertEquals(
                new TopicSetDefaults.Request(Map.of(), List.of("retention.ms"), true, Map.of()),
                client.requests().getLast());
    }

    @Test
    void removesTheRetentionOfATopicOnlyAfterTheDefaultHasChanged() {
        // Given: the old default would delete the records that the topic's own retention keeps
        var orders = new TopicDefinition("orders", "id", 12, 3, 0, Map.of("retention.ms", "-1"), null, null);
        var client = cluster()
                .answer(AdminMethods.TOPIC_DEFINITIONS, new TopicDefinitions.Reply(List.of(orders)))
                .answer(AdminMethods.TOPIC_DEFAULTS, new TopicDefaults.Reply(Map.of("retention.ms", "60000")))
                .answer(
                        AdminMethods.TOPIC_SET_DEFAULTS,
                        new TopicSetDefaults.Reply(Change.CHANGED, false, List.of(), null, null));
        var cli = new CliRun(client)
                .in("{defaults: {retention.ms: -1}, topics: [{name: orders, configs: {}}, {name: payments}]}");

        // When
        var code = cli.run("apply", "-f", "-", "--prune", "--yes");

        // Then
        assertEquals(ExitCode.OK, code, cli.err());
        assertEquals(
                List.of(
                        new TopicSetDefaults.Request(Map.of("retention.ms", "-1"), List.of(), false),
                        new TopicAlter.Request("orders", Map.of(), List.of("retention.ms"), false)),
                client.requests()
                        .subList(client.requests().size() - 2, client.requests().size()));
    }

    @Test
    void exportsAndAppliesQuotas() {
        // Given
        var ofShop =
                new Quota("shop", null, null, Map.of("producer_byte_rate", 104_857_600.0, "request_percentage", 0.5));
        var ofHost = new Quota(null, null, "::1", Map.of("connection_creation_rate", 10.0));
        var client = cluster()
                .answer(SecurityMethods.QUOTA_LIST, new QuotaList.Reply(List.of(ofShop, ofHost)))
                .answer(SecurityMethods.QUOTA_ALTER, new QuotaAlter.Reply(ofShop, Change.CHANGED, false));
        var exported = new CliRun(client);
        assertEquals(ExitCode.OK, exported.run("export", "--only", "quotas"), exported.err());
        var same = new CliRun(client).in(exported.out().replace("::1", "0::1"));
        var other = new CliRun(client)
                .in("quotas: [{user: shop, limits: {producer_byte_rate: 1024}}, {clientId: '*', limits:"
                        + " {request_percentage: 5}}]");

        // When
        var sameCode = same.run("apply", "-f", "-", "--prune");
        var otherCode = other.run("apply", "-f", "-", "--prune", "--yes");

        // Then
        assertEquals(List.of(ExitCode.OK, ExitCode.OK), List.of(sameCode, otherCode), same.err() + other.err());
        assertEquals("unchanged: the cluster already has this state\n", same.out());
        assertEquals(
                List.of(
                        new QuotaAlter.Request(
                                new Quota("shop", null, null, Map.of("producer_byte_rate", 1024.0)),
                                List.of("request_percentage"),
                                false),
                        new QuotaAlter.Request(
                                new Quota(null, "*", null, Map.of("request_percentage", 5.0)), List.of(), false),
                        new QuotaAlter.Request(
                                new Quota(null, null, "::1", Map.of()), List.of("connection_creation_rate"), false)),
                client.requests().stream()
                        .filter(request -> request instanceof QuotaAlter.Request alter && !alter.dryRun())
                        .toList());
    }

    @Test
    void neitherExportsNorPrunesTheLeaseOfARollingRestart() {
        // Given
        var lease = new Quota(null, "takhin-cluster-restart-1", null, Map.of("consumer_byte_rate", 1.8e9));
        var client = cluster().answer(SecurityMethods.QUOTA_LIST, new QuotaList.Reply(List.of(lease)));
        var export = new CliRun(client);
        var apply = new CliRun(client).in("quotas: []");

        // When
        var codes = List.of(export.run("export", "--only", "quotas"), apply.run("apply", "-f", "-", "--prune"));

        // Then
        assertEquals(List.of(ExitCode.OK, ExitCode.OK), codes, export.err() + apply.err());
        assertEquals(-1, export.out().indexOf("restart"), export.out());
        assertEquals("unchanged: the cluster already has this state\n", apply.out());
    }

    @ParameterizedTest
    @CsvSource({"1, false", "3, false", "2, true", "5, true"})
    void changesTheReplicationFactorUnlessATopicHasItOrWasCreatedWithIt(int inFile, boolean changes) {
        // Given: created with one replica, in a cluster that has grown to three nodes
        var client = new FakeAdminClient()
                .answer(
                        AdminMethods.TOPIC_LIST,
                        new TopicList.Reply(List.of(new TopicSummary("orders", "id", 1, 3, 0))))
                .answer(
                        AdminMethods.TOPIC_DEFINITIONS,
                        new TopicDefinitions.Reply(
                                List.of(new TopicDefinition("orders", "id", 1, 1, 0, new TreeMap<>(), null, null))))
                .answer(AdminMethods.TOPIC_ALTER, new TopicAlter.Reply(Change.CHANGED, false, "orders", List.of()));
        var cli = new CliRun(client).in("topics: [{name: orders, replicationFactor: " + inFile + "}]");

        // When
        var code = cli.run("apply", "-f", "-");

        // Then
        assertEquals(ExitCode.OK, code, cli.err());
        assertEquals(
                changes,
                client.requests().contains(new TopicAlter.Request("orders", Map.of(), List.of(), false, inFile)));
        assertEquals(inFile == 1, cli.out().contains("differs from the file: topic orders has 3 replicas, not 1"));
        assertEquals(inFile == 3, cli.out().contains("already has this state"), cli.out());
    }

    @ParameterizedTest
    @CsvSource({"1, 3, 3", "3, 2, 3", "5, 5, 5"})
    void exportsTheReplicationFactorThatATopicHasGrownTo(int created, int listed, int exported) {
        // Given
        var cli = new CliRun(cluster()
                .answer(
                        AdminMethods.TOPIC_LIST,
                        new TopicList.Reply(List.of(new TopicSummary("orders", "id", 1, listed, 0))))
                .answer(
                        AdminMethods.TOPIC_DEFINITIONS,
                        new TopicDefinitions.Reply(List.of(
                                new TopicDefinition("orders", "id", 1, created, 0, new TreeMap<>(), null, null)))));

        // When
        var code = cli.run("export", "--only", "topics");

        // Then
        assertEquals(ExitCode.OK, code, cli.err());
        assertTrue(cli.out().contains("replicationFactor: " + exported), cli.out());
    }

    @Test
    void restoresTheReplicationFactorOfPartitionsFromTheOutputOfTopicList() {
        // Given: a reassignment has left a partition with one replica, and a node is down
        var listed = new TopicSummary("orders", "id", 2, 3, 0).withReplicas(1, 1, 0);
        var client = new FakeAdminClient()
                .answer(AdminMethods.TOPIC_LIST, new TopicList.Reply(List.of(listed)))
                .answer(
                        AdminMethods.TOPIC_DEFINITIONS,
                        new TopicDefinitions.Reply(
                                List.of(new TopicDefinition("orders", "id", 2, 3, 0, new TreeMap<>(), null, null))))
                .answer(AdminMethods.TOPIC_ALTER, new TopicAlter.Reply(Change.CHANGED, false, "orders", List.of()));
        var list = new CliRun(client);
        assertEquals(ExitCode.OK, list.run("topic", "list", "-o", "yaml"));
        var cli = new CliRun(client).in(list.out());

        // When
        var code = cli.run("apply", "-f", "-");

        // Then
        assertEquals(ExitCode.OK, code, cli.err());
        assertTrue(cli.out().contains("replication factor: 1 -> 3"), cli.out());
        assertTrue(client.requests().contains(new TopicAlter.Request("orders", Map.of(), List.of(), false, 3)));
    }

    @Test
    void prunesNothingByAListThatLacksTopics() {
        // Given
        var cli = new CliRun(cluster()).in("{topics: [], incomplete: true}");

        // When
        var code = cli.run("apply", "-f", "-", "--prune", "--yes");

        // Then
        assertEquals(ExitCode.USAGE, code);
        assertTrue(cli.err().contains("the file is marked as incomplete"), cli.err());
    }

    /** A cluster with the superuser ops and one ACL. */
    private static FakeAdminClient cluster() {
        return Replies.topics()
                .answer(
                        SecurityMethods.USER_LIST,
                        new UserList.Reply(List.of(new UserList.User("ops", true, List.of("SCRAM-SHA-256")))))
                .answer(SecurityMethods.ACL_LIST, new AclList.Reply(List.of(READ)))
                .answer(SecurityMethods.ACL_ALTER, new AclAlter.Reply(List.of(), List.of(), false, List.of()))
                .answer(SecurityMethods.USER_DELETE, new UserDelete.Reply("ops", Change.DELETED, false))
                .answer(SecurityMethods.USER_PUT, new UserPut.Reply("shop", Change.CHANGED, false));
    }

    @Test
    void createsUsersWithPasswordsThatItNeverPrints() throws IOException {
        // Given
        var password = Files.writeString(directory.resolve("shop.password"), "first secret\n");
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
        var state = Files.writeString(directory.resolve("state.yaml"), """
            users:
            - {name: shop, passwordFile: shop.password}
            - {name: ops, passwordVariable: OPS_PASSWORD, superuser: false}
            """);
        var client = cluster();
        var cli = new CliRun(client).env("OPS_PASSWORD", "second secret");

        // When
        var code = cli.run("apply", "-f", state.toString());

        // Then
        assertEquals(ExitCode.OK, code, cli.err());
        assertEquals("""
            created user shop (password from shop.password)
            changed user ops (password from $OPS_PASSWORD, superuser: yes -> no)
            """, cli.out());
        assertEquals("", cli.err());
        var sent = client.requests().stream()
                .filter(request -> request instanceof UserPut.Request put && !put.dryRun())
                .toList();
        assertEquals(
                List.of(
                        new UserPut.Request("shop", "first secret", false, UserPut.Before.MISSING, false),
                        new UserPut.Request("ops", "second secret", false, UserPut.Before.EXISTING, false)),
                sent);
    }

    @Test
    void listsASuperuserRightThatTheFileLacksAndRevokesItLastWithPrune() {
        // Given
        var file = "{users: [{name: ops}], acls: []}";
        var client = cluster();
        var kept = new CliRun(cluster()).in(file);
        var unconfirmed = new CliRun(cluster()).in(file);

        // When, Then
        assertEquals(ExitCode.OK, kept.run("apply", "-f", "-"), kept::err);
        assertTrue(kept.out().contains("superuser right of user ops"), kept::out);
        assertEquals(ExitCode.REFUSED, unconfirmed.run("apply", "-f", "-", "--prune"));
        assertTrue(unconfirmed.err().contains("superuser right of user ops"), unconfirmed::err);
        assertEquals(ExitCode.OK, new CliRun(client).in(file).run("apply", "-f", "-", "--prune", "--yes"));
        assertEquals(
                new UserPut.Request("ops", null, false, UserPut.Before.EXISTING, false),
                client.requests().getLast());
    }

    @Test
    void createsTheNextSuperuserBeforeItDemotesThePresentOne() {
        var cli = new CliRun(cluster())
                .env("P", "a secret")
                .in("users: [{name: ops, superuser: false}, {name: shop, superuser: true, passwordVariable: P}]");

        assertEquals(ExitCode.OK, cli.run("apply", "-f", "-"), cli.err());
        assertTrue(cli.out().startsWith("created user shop") && cli.out().contains("changed user ops"), cli.out());
    }

    @Test
    void claimsTheStateOnlyIfTheFirstPartitionHasTheFactorAndNoneHasLess() {
        int claims = 0;
        for (int each = 0; each < 81; each++) {
            // Given: each combination of four factors from 1 to 3
            int wanted = 1 + each % 3;
            int defined = 1 + each / 3 % 3;
            int first = 1 + each / 9 % 3;
            int lowest = 1 + each / 27;
            var listed = new TopicSummary("orders", "id", 2, first, 0)
                    .withReplicas(0, lowest < Math.max(defined, first) ? (Integer) lowest : null, 0);
            var definition = new TopicDefinition("orders", "id", 2, defined, 0, new TreeMap<>(), null, null);
            var client = new FakeAdminClient()
                    .answer(AdminMethods.TOPIC_LIST, new TopicList.Reply(List.of(listed)))
                    .answer(AdminMethods.TOPIC_DEFINITIONS, new TopicDefinitions.Reply(List.of(definition)))
                    .answer(AdminMethods.TOPIC_ALTER, new TopicAlter.Reply(Change.CHANGED, false, "orders", List.of()));
            var cli = new CliRun(client).in("topics: [{name: orders, replicationFactor: " + wanted + "}]");

            // When
            assertEquals(ExitCode.OK, cli.run("apply", "-f", "-"), cli.err());

            // Then
            if (cli.out().contains("already has this state")) {
                claims++;
                assertTrue(first == wanted && lowest >= wanted, wanted + " for " + listed + " and " + definition);
            }
        }
        assertTrue(claims > 0);
    }

    @Test
    void printsTheWarningsAboutAclsOnce() {
        var client = new FakeAdminClient()
                .answer(SecurityMethods.ACL_LIST, new AclList.Reply(List.of()))
                .answer(
                        SecurityMethods.ACL_ALTER,
                        new AclAlter.Reply(List.of(), List.of(), false, List.of("no effect")));
        var cli = new CliRun(client).in("acls: [{principal: 'User:a,b', operation: read, name: orders}]");

        assertEquals(ExitCode.OK, cli.run("apply", "-f", "-"), cli.err());
        assertEquals(
                1, cli.err().lines().filter(line -> line.contains("no effect")).count(), cli.err());
    }

    @Test
    void refusesPasswordsThatOthersCanRead() throws IOException {
        // Given
        var password = Files.writeString(directory.resolve("open.password"), "secret\n");
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-r--r--"));

        // When
        var cli = new CliRun(cluster()).in("users: [{name: shop, passwordFile: " + password + "}]");

        // Then
        assertEquals(ExitCode.REFUSED, cli.run("apply", "-f", "-"), cli.err());
    }

    @Test
    void prunesAllAclsAtOnceAndSuperusersLast() {
        // Given
        var client = cluster();
        var cli = new CliRun(client).in("""
            acls: [{principal: "User:shop", operation: write, name: orders}]
            users: []
            """);

        // When
        var code = cli.run("apply", "-f", "-", "--prune", "--yes");

        // Then
        assertEquals(ExitCode.OK, code, cli.err());
        assertEquals("""
            created ACL allow User:shop write on topic orders
            deleted ACL allow User:shop read on topic orders
            deleted user ops
            """, cli.out());
        var write = new Acl(
                "User:shop",
                Acl.Permission.ALLOW,
                Acl.Operation.WRITE,
                Acl.ResourceType.TOPIC,
                Acl.Pattern.LITERAL,
                "orders",
                "*");
        assertEquals(
                new AclAlter.Request(List.of(write), List.of(READ), false),
                client.requests().reversed().get(1));
    }

    @Test
    void leavesWhatTheFileHasNoPartFor() {
        // Given
        var client = cluster();
        var cli = new CliRun(client).in("topics: [{name: orders}, {name: payments}]");

        // When
        var code = cli.run("apply", "-f", "-", "--prune", "--yes");

        // Then
        assertEquals(ExitCode.OK, code, cli.err());
        assertEquals("unchanged: the cluster already has this state\n", cli.out());
    }

    @Test
    void exportsUsersWithoutPasswordsAsAFileThatChangesNothing() {
        // Given
        var exported = new CliRun(cluster());
        assertEquals(ExitCode.OK, exported.run("export", "--only", "users,acls"), exported.err());

        // When
        var cli = new CliRun(cluster()).in(exported.out());

        // Then
        assertEquals(ExitCode.OK, cli.run("apply", "-f", "-", "--prune"), cli.err());
        assertEquals("unchanged: the cluster already has this state\n", cli.out());
        assertTrue(exported.out().contains("- name: ops\n  superuser: true\nacls:"), exported.out());
        assertFalse(exported.out().contains("topics"), exported.out());
    }

    @Test
    void listsWhatTheFileDoesNotHave() {
        // When
        var cli = new CliRun(Replies.topics()).in("topics: [{name: orders}]");
        var code = cli.run("apply", "-f", "-");

        // Then
        assertEquals(ExitCode.OK, code, cli.err());
        assertTrue(
                cli.out().startsWith("unchanged: the cluster already has this state\nnot in the file: topic payments"),
                cli.out());
    }
}
