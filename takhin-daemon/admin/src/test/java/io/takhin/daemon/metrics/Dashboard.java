package io.takhin.daemon.metrics;

import io.takhin.daemon.metrics.Metric.Subject;
import io.takhin.daemon.metrics.Panels.Panel;
import java.util.ArrayList;
import java.util.List;

/** Writes a dashboard in Grafana's JSON, version 38 of its schema (Grafana 10 and newer). */
final class Dashboard {

    private static final int COLUMNS = 3;
    private static final int WIDTH = 24 / COLUMNS;
    private static final int HEIGHT = 8;

    private Dashboard() {}

    /** Panels side by side in a row for each subject. */
    static String json(List<Panel> panels) {
        var all = new ArrayList<String>();
        int y = 0;
        for (var subject : Subject.values()) {
            var row =
                    panels.stream().filter(panel -> panel.subject() == subject).toList();
            all.add("""
                {"id": %d, "type": "row", "title": "%s", "collapsed": false, "panels": [], "gridPos": {"x": 0, "y": %d, "w": 24, "h": 1}}\
                """.formatted(all.size() + 1, subject.title(), y));
            y++;
            for (int i = 0; i < row.size(); i++) {
                all.add(panel(all.size() + 1, row.get(i), i % COLUMNS * WIDTH, y + i / COLUMNS * HEIGHT));
            }
            y += (row.size() + COLUMNS - 1) / COLUMNS * HEIGHT;
        }
        var info = Metric.INFO.id();
        return """
            {
              "uid": "takhin",
              "title": "takhin",
              "tags": ["takhin"],
              "schemaVersion": 38,
              "editable": true,
              "refresh": "30s",
              "time": {"from": "now-1h", "to": "now"},
              "templating": {
                "list": [
                  {"name": "datasource", "label": "Data source", "type": "datasource", "query": "prometheus"},
                  %s,
                  %s
                ]
              },
              "panels": [
            """.formatted(
                        variable("job", "Job", false, "label_values(" + info + ", job)"),
                        variable("instance", "Node", true, "label_values(" + info + "{job=\"$job\"}, instance)"))
                + String.join(",\n", all)
                + "\n  ]\n}\n";
    }

    private static String variable(String name, String label, boolean several, String query) {
        return """
            {"name": "%s", "label": "%s", "type": "query", "refresh": 2, "multi": %s, "includeAll": %s, \
            "datasource": {"type": "prometheus", "uid": "${datasource}"}, "query": "%s"}\
            """.formatted(name, label, several, several, quoted(query));
    }

    private static String panel(int id, Panel panel, int x, int y) {
        return """
            {
              "id": %d,
              "type": "timeseries",
              "title": "%s",
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "gridPos": {"x": %d, "y": %d, "w": %d, "h": %d},
              "fieldConfig": {"defaults": {"unit": "%s", "min": 0}, "overrides": []},
              "options": {"legend": {"showLegend": true, "displayMode": "list", "placement": "bottom", "calcs": []}, "tooltip": {"mode": "multi", "sort": "desc"}},
              "targets": [
                {"refId": "A", "expr": "%s", "legendFormat": "%s"}
              ]
            }\
            """.formatted(
                id, panel.title(), x, y, WIDTH, HEIGHT, panel.unit(), quoted(panel.expression()), panel.legend());
    }

    private static String quoted(String text) {
        return text.replace("\\", "\\\\").replace("\"", "\\\"");
    }
}
