package io.takhin.cli.member;

import io.takhin.cli.output.Block;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.View;
import io.takhin.common.admin.member.MembershipReply;
import io.takhin.common.admin.member.MembershipReply.Electorate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Renders the result of a membership change. */
final class ChangeView {

    static final View<MembershipReply> VIEW = View.of(reply -> reply.after().voters(), ChangeView::layout);

    private record Row(String name, String before, String after) {}

    private static final Table<Row> TABLE =
            new Table<Row>().left("", Row::name).left("BEFORE", Row::before).left("AFTER", Row::after);

    private ChangeView() {}

    private static List<Block> layout(MembershipReply reply, boolean wide) {
        var blocks = new ArrayList<Block>();
        if (!reply.changed()) {
            blocks.add(new Block.Line("unchanged: already in the requested state"));
        }
        for (var step : reply.steps()) {
            blocks.add(new Block.Line((reply.dryRun() ? "would " : "done: ") + step));
        }
        blocks.add(TABLE.grid(rows(reply.before(), reply.after()), wide));
        if (reply.warnings() != null) {
            reply.warnings().forEach(text -> blocks.add(new Block.Line("warning: " + text)));
        }
        return blocks;
    }

    private static List<Row> rows(Electorate before, Electorate after) {
        var rows = new ArrayList<Row>();
        rows.add(new Row("voters", ids(before.voters()), ids(after.voters())));
        if (before.standbys() != null || after.standbys() != null) {
            rows.add(new Row("standbys", ids(before.standbys()), ids(after.standbys())));
        }
        rows.add(new Row("learners", ids(before.learners()), ids(after.learners())));
        rows.add(row("live", before.live(), after.live()));
        rows.add(row("quorum", before.quorum(), after.quorum()));
        rows.add(row("tolerance", before.tolerance(), after.tolerance()));
        return rows;
    }

    private static Row row(String name, int before, int after) {
        return new Row(name, String.valueOf(before), String.valueOf(after));
    }

    private static String ids(@Nullable List<String> ids) {
        return ids == null || ids.isEmpty() ? "-" : String.join(",", ids);
    }
}
