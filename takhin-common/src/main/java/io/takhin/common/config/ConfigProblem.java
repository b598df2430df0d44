package io.takhin.common.config;

/**
 * A problem in a configuration.
 *
 * @param path the key
 * @param problem what is wrong, with the invalid value
 */
public record ConfigProblem(Origin origin, String path, String problem) {

    @Override
    public String toString() {
        var where = origin.toString();
        return path.isEmpty() ? where + ": " + problem : path + ": " + problem + " (" + where + ")";
    }
}
