package io.takhin.daemon.app.settings;

import io.takhin.daemon.port.security.PasswordKeys;
import java.util.LinkedHashMap;
import java.util.Map;

/** The users in {@code kafka.saslUsersFile}, one {@code NAME:PASSWORD} per line. */
final class UsersFile {

    /** Deriving the SCRAM keys takes some milliseconds per user at start. */
    private static final int USERS_MAX = 1000;

    private UsersFile() {}

    /**
     * Parses names and passwords. The password is everything after the first colon, including spaces.
     *
     * @throws IllegalArgumentException with the number of the first invalid line, but never its content
     */
    static Map<String, String> parse(String text) {
        var users = new LinkedHashMap<String, String>();
        var lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            var line = lines.get(i);
            if (!line.isBlank() && !line.startsWith("#")) {
                add(users, line, "line " + (i + 1));
            }
        }
        if (users.isEmpty()) {
            throw new IllegalArgumentException("has no users, so no client could log in");
        }
        return users;
    }

    private static void add(Map<String, String> users, String line, String place) {
        int colon = line.indexOf(':');
        if (colon < 1 || colon == line.length() - 1) {
            throw new IllegalArgumentException(place + " is not NAME:PASSWORD");
        }
        if (line.length() - colon - 1 > PasswordKeys.CHARS_MAX) {
            throw new IllegalArgumentException(
                    place + " has a password of more than " + PasswordKeys.CHARS_MAX + " characters");
        }
        if (users.put(line.substring(0, colon), line.substring(colon + 1)) != null) {
            throw new IllegalArgumentException(place + " has the same user as an earlier line");
        }
        if (users.size() > USERS_MAX) {
            throw new IllegalArgumentException("has more than " + USERS_MAX + " users");
        }
    }
}
