package io.takhin.cli.state;

import io.takhin.cli.state.ApplyResult.Action;
import io.takhin.cli.state.ApplyResult.Change;
import io.takhin.cli.state.ApplyResult.Kind;
import io.takhin.cli.user.SecretFile;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.UserDelete;
import io.takhin.common.admin.security.UserList;
import io.takhin.common.admin.security.UserPut;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Plans changes of users. Passwords are read from files and variables, and are never part of a change's text.
 *
 * @param directory base directory of relative password files
 */
record UserPlanner(AdminClient client, Duration timeout, Path directory, Map<String, String> env, Plan plan) {

    /** Adds to the plan the steps that lead to these users. */
    void plan(List<ClusterState.User> wanted) throws IOException {
        var existing = new HashMap<String, UserList.User>();
        var listed = client.call(SecurityMethods.USER_LIST, new UserList.Request(), timeout)
                .users();
        listed.forEach(user -> existing.put(user.name(), user));
        var named = new HashSet<String>();
        for (var user : wanted) {
            if (!named.add(user.name())) {
                throw TakhinException.of(ErrorCode.USAGE, "user " + user.name() + " is in the file twice");
            }
            var known = existing.get(user.name());
            if (known == null) {
                create(user);
            } else {
                change(user, known);
            }
        }
        listed.stream().filter(user -> !named.contains(user.name())).forEach(this::unlisted);
    }

    private void create(ClusterState.User user) throws IOException {
        var password = password(user);
        if (password == null) {
            plan.conflict(
                    "user " + user.name() + " does not exist, and the file has no password for it: add passwordFile or"
                            + " passwordVariable");
            return;
        }
        boolean isSuperuser = Boolean.TRUE.equals(user.superuser());
        add(
                Action.CREATE,
                user.name(),
                (isSuperuser ? "superuser, " : "") + "password from " + source(user),
                put(user.name(), password, isSuperuser, UserPut.Before.MISSING));
    }

    private void change(ClusterState.User user, UserList.User known) throws IOException {
        var details = new ArrayList<String>();
        var password = password(user);
        if (password != null) {
            var request = new UserPut.Request(user.name(), password, null, UserPut.Before.EXISTING, true);
            if (client.call(SecurityMethods.USER_PUT, request, timeout).change()
                    == io.takhin.common.admin.topic.Change.CHANGED) {
                details.add("password from " + source(user));
            }
        }
        var superuser = user.superuser();
        if (superuser == null && known.superuser()) {
            var right = "superuser right of user " + user.name();
            if (plan.prune()) {
                plan.resets(right);
                superuser = false;
            } else {
                plan.unlisted(right);
            }
        }
        if (superuser != null && superuser != known.superuser()) {
            details.add("superuser: " + yesNo(known.superuser()) + " -> " + yesNo(superuser));
        }
        if (!details.isEmpty()) {
            var change = new Change(Action.ALTER, Kind.USER, user.name(), String.join(", ", details));
            var run = put(user.name(), password, superuser, UserPut.Before.EXISTING);
            if (known.superuser()) {
                plan.addLast(change, run);
            } else {
                plan.add(change, run);
            }
        }
    }

    private void unlisted(UserList.User user) {
        if (!plan.prune()) {
            plan.unlisted("user " + user.name());
            return;
        }
        var change = new Change(Action.DELETE, Kind.USER, user.name(), "");
        Consumer<Boolean> run = dryRun ->
                client.call(SecurityMethods.USER_DELETE, new UserDelete.Request(user.name(), true, dryRun), timeout);
        if (user.superuser()) {
            plan.addLast(change, run);
        } else {
            plan.add(change, run);
        }
    }

    private Consumer<Boolean> put(
            String user, @Nullable String password, @Nullable Boolean superuser, UserPut.Before before) {
        return dryRun -> client.call(
                SecurityMethods.USER_PUT, new UserPut.Request(user, password, superuser, before, dryRun), timeout);
    }

    private @Nullable String password(ClusterState.User user) throws IOException {
        if (user.passwordFile() != null && user.passwordVariable() != null) {
            throw TakhinException.of(
                    ErrorCode.USAGE, "user " + user.name() + " has both passwordFile and passwordVariable");
        }
        if (user.passwordFile() != null) {
            return SecretFile.read(directory.resolve(user.passwordFile()));
        }
        if (user.passwordVariable() == null) {
            return null;
        }
        var value = env.getOrDefault(user.passwordVariable(), "");
        if (value.isEmpty()) {
            throw TakhinException.of(
                    ErrorCode.USAGE,
                    "the password of user " + user.name() + " is missing: " + user.passwordVariable() + " is not set");
        }
        return value;
    }

    private static String source(ClusterState.User user) {
        return user.passwordFile() == null ? "$" + user.passwordVariable() : user.passwordFile();
    }

    private static String yesNo(boolean value) {
        return value ? "yes" : "no";
    }

    private void add(Action action, String user, String detail, Consumer<Boolean> run) {
        plan.add(new Change(action, Kind.USER, user, detail), run);
    }
}
