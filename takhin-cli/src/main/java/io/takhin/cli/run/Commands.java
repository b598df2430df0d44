package io.takhin.cli.run;

import io.takhin.cli.about.HelpCommand;
import io.takhin.cli.about.OutputSchemaCommand;
import io.takhin.cli.about.VersionCommand;
import io.takhin.cli.backup.BackupCreateCommand;
import io.takhin.cli.backup.BackupListCommand;
import io.takhin.cli.backup.BackupStatusCommand;
import io.takhin.cli.check.CheckPerfCommand;
import io.takhin.cli.client.ProtectedClient;
import io.takhin.cli.cluster.ClientListCommand;
import io.takhin.cli.cluster.ClusterBalanceCommand;
import io.takhin.cli.cluster.ClusterInfoCommand;
import io.takhin.cli.cluster.ClusterUpgradeCommand;
import io.takhin.cli.cluster.HealthCommand;
import io.takhin.cli.cluster.RecoverCommand;
import io.takhin.cli.cluster.UiCommand;
import io.takhin.cli.cluster.WaitCommand;
import io.takhin.cli.command.Catalogue;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.complete.CompletionCommand;
import io.takhin.cli.config.ConfigExplainCommand;
import io.takhin.cli.config.ConfigSchemaCommand;
import io.takhin.cli.context.ContextAddCommand;
import io.takhin.cli.context.ContextListCommand;
import io.takhin.cli.context.ContextRemoveCommand;
import io.takhin.cli.context.ContextShowCommand;
import io.takhin.cli.context.ContextUseCommand;
import io.takhin.cli.debug.DebugBundleCommand;
import io.takhin.cli.group.ConsumerGroupDeleteCommand;
import io.takhin.cli.group.ConsumerGroupDeleteOffsetsCommand;
import io.takhin.cli.group.ConsumerGroupDescribeCommand;
import io.takhin.cli.group.ConsumerGroupLagCommand;
import io.takhin.cli.group.ConsumerGroupListCommand;
import io.takhin.cli.group.ConsumerGroupSeekCommand;
import io.takhin.cli.member.AddNodeCommand;
import io.takhin.cli.member.ClusterVerifyCommand;
import io.takhin.cli.member.LeaderCommand;
import io.takhin.cli.member.LeaderTransferCommand;
import io.takhin.cli.member.NodeDrainCommand;
import io.takhin.cli.member.NodeListCommand;
import io.takhin.cli.member.NodePruneCommand;
import io.takhin.cli.member.RemoveServerCommand;
import io.takhin.cli.member.SetVotersCommand;
import io.takhin.cli.mirror.MirrorAlterCommand;
import io.takhin.cli.mirror.MirrorCheckCommand;
import io.takhin.cli.mirror.MirrorCreateCommand;
import io.takhin.cli.mirror.MirrorDeleteCommand;
import io.takhin.cli.mirror.MirrorListCommand;
import io.takhin.cli.mirror.MirrorPauseCommand;
import io.takhin.cli.mirror.MirrorPromoteCommand;
import io.takhin.cli.mirror.MirrorStatusCommand;
import io.takhin.cli.mirror.MirrorSyncCommand;
import io.takhin.cli.mirror.MirrorVerifyCommand;
import io.takhin.cli.quota.QuotaListCommand;
import io.takhin.cli.quota.QuotaSetCommand;
import io.takhin.cli.record.consume.ConsumeCommand;
import io.takhin.cli.record.consume.RedriveCommand;
import io.takhin.cli.record.format.FormatCheckCommand;
import io.takhin.cli.record.produce.ProduceCommand;
import io.takhin.cli.restart.ClusterRestartCommand;
import io.takhin.cli.schema.SchemaCheckCommand;
import io.takhin.cli.schema.SchemaDeleteCommand;
import io.takhin.cli.schema.SchemaDiffCommand;
import io.takhin.cli.schema.SchemaImportCommand;
import io.takhin.cli.schema.SchemaListCommand;
import io.takhin.cli.schema.SchemaRegisterCommand;
import io.takhin.cli.schema.SchemaShowCommand;
import io.takhin.cli.security.AclListCommand;
import io.takhin.cli.security.AclPutCommand;
import io.takhin.cli.security.CaCommand;
import io.takhin.cli.security.JoinTokenCommand;
import io.takhin.cli.security.LoginCommand;
import io.takhin.cli.security.LogoutCommand;
import io.takhin.cli.security.SecurityChangeCommand;
import io.takhin.cli.security.SecurityStatusCommand;
import io.takhin.cli.security.TokenCreateCommand;
import io.takhin.cli.security.TokenListCommand;
import io.takhin.cli.security.TokenRevokeCommand;
import io.takhin.cli.security.UserAlterCommand;
import io.takhin.cli.security.UserDeleteCommand;
import io.takhin.cli.security.UserListCommand;
import io.takhin.cli.security.UserPutCommand;
import io.takhin.cli.serve.BackupRestoreCommand;
import io.takhin.cli.serve.BackupRestoreTopicCommand;
import io.takhin.cli.serve.BackupVerifyCommand;
import io.takhin.cli.serve.ConfigValidateCommand;
import io.takhin.cli.serve.InitCommand;
import io.takhin.cli.serve.NewClusterCommand;
import io.takhin.cli.serve.NodeResetCommand;
import io.takhin.cli.serve.NodeRestoreTopicCommand;
import io.takhin.cli.serve.ServeCommand;
import io.takhin.cli.shell.BatchCommand;
import io.takhin.cli.shell.ReplCommand;
import io.takhin.cli.snapshot.SnapshotCreateCommand;
import io.takhin.cli.state.ApplyCommand;
import io.takhin.cli.state.ExportCommand;
import io.takhin.cli.terminal.SystemTerminal;
import io.takhin.cli.terminal.TerminalLease;
import io.takhin.cli.top.TopCommand;
import io.takhin.cli.topic.TopicAddPartitionsCommand;
import io.takhin.cli.topic.TopicAlterCommand;
import io.takhin.cli.topic.TopicCreateCommand;
import io.takhin.cli.topic.TopicDeleteCommand;
import io.takhin.cli.topic.TopicDescribeCommand;
import io.takhin.cli.topic.TopicListCommand;
import io.takhin.cli.topic.TopicSetDefaultsCommand;
import io.takhin.cli.topic.TopicTrimCommand;
import io.takhin.cli.webhook.WebhookDeleteCommand;
import io.takhin.cli.webhook.WebhookListCommand;
import io.takhin.cli.webhook.WebhookSetCommand;
import io.takhin.cli.webhook.WebhookTestCommand;
import io.takhin.common.security.Acl;
import java.util.function.Supplier;

/** Creates the commands of {@link CommandList}. */
public final class Commands {

    private Commands() {}

    /**
     * All commands.
     *
     * @param releaseSignals called by a command that handles signals itself from then on
     */
    public static Catalogue all(Clients clients, Runnable releaseSignals) {
        Clients protectedClients = globals -> new ProtectedClient(clients.open(globals), globals);
        return catalogue(protectedClients, releaseSignals, SystemTerminal::forView);
    }

    private static Catalogue catalogue(Clients clients, Runnable releaseSignals, Supplier<TerminalLease> terminals) {
        return new Catalogue(CommandList.GROUPS, CommandList.ENTRIES, name -> {
            var command = command(name, clients, releaseSignals, terminals);
            return CommandList.WATCHABLE.contains(name) ? new WatchableCommand(command) : command;
        });
    }

    private static Command command(
            String name, Clients clients, Runnable releaseSignals, Supplier<TerminalLease> terminals) {
        return switch (name) {
            case "produce" -> new ProduceCommand(clients);
            case "consume" -> new ConsumeCommand(clients);
            case "redrive" -> new RedriveCommand(clients);
            case "format check" -> new FormatCheckCommand();
            case "topic create" -> new TopicCreateCommand(clients);
            case "topic list" -> new TopicListCommand(clients);
            case "topic describe" -> new TopicDescribeCommand(clients);
            case "topic alter" -> new TopicAlterCommand(clients);
            case "topic add-partitions" -> new TopicAddPartitionsCommand(clients);
            case "topic trim" -> new TopicTrimCommand(clients);
            case "topic delete" -> new TopicDeleteCommand(clients);
            case "topic set-defaults" -> new TopicSetDefaultsCommand(clients);
            case "apply" -> new ApplyCommand(clients);
            case "export" -> new ExportCommand(clients);
            case "schema register" -> new SchemaRegisterCommand(clients);
            case "schema list" -> new SchemaListCommand(clients);
            case "schema show" -> new SchemaShowCommand(clients);
            case "schema check" -> new SchemaCheckCommand(clients);
            case "schema diff" -> new SchemaDiffCommand(clients);
            case "schema delete" -> new SchemaDeleteCommand(clients);
            case "schema import" -> new SchemaImportCommand(clients);
            case "group list" -> new ConsumerGroupListCommand(clients);
            case "group describe" -> new ConsumerGroupDescribeCommand(clients);
            case "group lag" -> new ConsumerGroupLagCommand(clients);
            case "group seek" -> new ConsumerGroupSeekCommand(clients);
            case "group delete" -> new ConsumerGroupDeleteCommand(clients);
            case "group delete-offsets" -> new ConsumerGroupDeleteOffsetsCommand(clients);
            case "cluster info" -> new ClusterInfoCommand(clients);
            case "health" -> new HealthCommand(clients);
            case "client list" -> new ClientListCommand(clients);
            case "webhook set" -> new WebhookSetCommand(clients, terminals);
            case "webhook list" -> new WebhookListCommand(clients);
            case "webhook test" -> new WebhookTestCommand(clients);
            case "webhook delete" -> new WebhookDeleteCommand(clients);
            case "wait" -> new WaitCommand(clients);
            case "top" -> new TopCommand(clients, terminals);
            case "ui" -> new UiCommand(clients);
            case "check perf" -> new CheckPerfCommand(clients);
            case "debug bundle" -> new DebugBundleCommand(clients);
            case "cluster verify" -> new ClusterVerifyCommand(clients);
            case "cluster balance" -> new ClusterBalanceCommand(clients);
            case "cluster restart" -> new ClusterRestartCommand(clients);
            case "cluster upgrade" -> new ClusterUpgradeCommand(clients);
            case "node list" -> new NodeListCommand(clients);
            case "node prune" -> new NodePruneCommand(clients);
            case "add-voter" -> new AddNodeCommand(clients, false);
            case "add-learner" -> new AddNodeCommand(clients, true);

            case "remove-server" -> new RemoveServerCommand(clients);
            case "set-voters" -> new SetVotersCommand(clients);
            case "leader" -> new LeaderCommand(clients, true);
            case "leader show" -> new LeaderCommand(clients, false);
            case "leader transfer" -> new LeaderTransferCommand(clients);
            case "node drain" -> new NodeDrainCommand(clients, true);
            case "node undrain" -> new NodeDrainCommand(clients, false);
            case "user create" -> new UserPutCommand(clients, terminals, true);
            case "user passwd" -> new UserPutCommand(clients, terminals, false);
            case "user list" -> new UserListCommand(clients);
            case "user alter" -> new UserAlterCommand(clients);
            case "user delete" -> new UserDeleteCommand(clients);
            case "acl allow" -> new AclPutCommand(clients, Acl.Permission.ALLOW);
            case "acl deny" -> new AclPutCommand(clients, Acl.Permission.DENY);
            case "acl list" -> new AclListCommand(clients);
            case "mirror check" -> new MirrorCheckCommand(clients);
            case "mirror create" -> new MirrorCreateCommand(clients);
            case "mirror list" -> new MirrorListCommand(clients);
            case "mirror status" -> new MirrorStatusCommand(clients);
            case "mirror verify" -> new MirrorVerifyCommand(clients);
            case "mirror sync" -> new MirrorSyncCommand(clients);
            case "mirror promote" -> new MirrorPromoteCommand(clients);
            case "mirror alter" -> new MirrorAlterCommand(clients);
            case "mirror pause" -> new MirrorPauseCommand(clients, true);
            case "mirror resume" -> new MirrorPauseCommand(clients, false);
            case "mirror delete" -> new MirrorDeleteCommand(clients);
            case "quota set" -> new QuotaSetCommand(clients);
            case "quota list" -> new QuotaListCommand(clients);
            case "security status" -> new SecurityStatusCommand(clients);
            case "security ca" -> new CaCommand(clients);
            case "security new-cluster" -> new NewClusterCommand();
            case "security join-token" -> new JoinTokenCommand(clients);
            case "security enable" -> new SecurityChangeCommand(clients, true);
            case "security disable" -> new SecurityChangeCommand(clients, false);
            case "login" -> new LoginCommand(terminals);
            case "logout" -> new LogoutCommand();
            case "token create" -> new TokenCreateCommand(clients);
            case "token list" -> new TokenListCommand(clients);
            case "token revoke" -> new TokenRevokeCommand(clients);
            case "serve" -> new ServeCommand(releaseSignals);
            case "init" -> new InitCommand();
            case "node reset" -> new NodeResetCommand();
            case "node restore-topic" -> new NodeRestoreTopicCommand(clients);
            case "backup status" -> new BackupStatusCommand(clients);
            case "snapshot create" -> new SnapshotCreateCommand(clients);
            case "backup create" -> new BackupCreateCommand(clients);
            case "backup list" -> new BackupListCommand();
            case "backup verify" -> new BackupVerifyCommand();
            case "backup restore-topic" -> new BackupRestoreTopicCommand(clients);
            case "backup restore" -> new BackupRestoreCommand();
            case "recover" -> new RecoverCommand(clients);
            case "context add" -> new ContextAddCommand();
            case "context use" -> new ContextUseCommand();
            case "context list" -> new ContextListCommand();
            case "context show" -> new ContextShowCommand();
            case "context remove" -> new ContextRemoveCommand();
            case "config explain" -> new ConfigExplainCommand(clients);
            case "config validate" -> new ConfigValidateCommand();
            case "config schema" -> new ConfigSchemaCommand();
            case "repl" ->
                new ReplCommand(
                        clients, shared -> new CliLines(catalogue(clients, releaseSignals, shared)), releaseSignals);
            case "batch" -> new BatchCommand(() -> new CliLines(catalogue(clients, releaseSignals, terminals)));
            case "help" ->
                new HelpCommand(
                        (words, style) -> HelpText.find(catalogue(clients, releaseSignals, terminals), words, style),
                        style -> new HelpText(catalogue(clients, releaseSignals, terminals), style).all());
            case "completion" -> new CompletionCommand(() -> catalogue(clients, releaseSignals, terminals));
            case "output-schema" ->
                new OutputSchemaCommand(
                        words -> catalogue(clients, releaseSignals, terminals).describe(words));
            case "version" -> VersionCommand.ofThisProgram();
            default -> throw new IllegalArgumentException("no command \"" + name + "\"");
        };
    }
}
