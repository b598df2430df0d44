#include "cache.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "arguments.h"
#include "unpack.h"

static const time_t unused_seconds_max = 7 * 24 * 3600;

static bool make_directories(const char *path) {
    char *copy = format_text("%s", path);
    bool good = true;
    for (char *slash = strchr(copy + 1, '/'); good && slash != NULL; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        good = mkdir(copy, 0700) == 0 || errno == EEXIST || access(copy, X_OK) == 0;
        *slash = '/';
    }
    good = good && (mkdir(copy, 0700) == 0 || errno == EEXIST);
    free(copy);
    return good;
}

static bool is_ours_alone(const char *path) {
    struct stat status;
    if (lstat(path, &status) != 0) {
        return false;
    }
    if (!S_ISDIR(status.st_mode) || status.st_uid != geteuid() || (status.st_mode & 0022) != 0) {
        errno = EPERM;
        return false;
    }
    return true;
}

static int remove_entry(const char *path, const struct stat *status, int type, struct FTW *walk) {
    (void)status;
    (void)type;
    (void)walk;
    return remove(path);
}

static bool remove_tree(const char *path) {
    return nftw(path, remove_entry, 16, FTW_DEPTH | FTW_PHYS) == 0 || errno == ENOENT;
}

static bool exists(const char *directory) {
    char *program = format_text("%s/bin/takhin", directory);
    bool there = access(program, F_OK) == 0;
    free(program);
    return there;
}

/* It must be the caller's turn. */
static bool unpack_whole(const char *directory, const struct archive *archive) {
    char *partial = format_text("%s.partial", directory);
    bool good = remove_tree(partial) && mkdir(partial, 0755) == 0 &&
                unpack(archive->file, archive->offset, archive->length, partial);
    if (good) {
        int opened = open(partial, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        good = opened >= 0 && syncfs(opened) == 0 && rename(partial, directory) == 0;
        if (opened >= 0) {
            close(opened);
        }
    }
    if (!good) {
        int error = errno;
        remove_tree(partial);
        errno = error;
    }
    free(partial);
    return good;
}

/* Removes a version that no process uses and that was not started for a while. */
static void remove_if_unused(const char *base, const char *lock_name) {
    char *lock = format_text("%s/%s", base, lock_name);
    char *directory = format_text("%.*s", (int)(strlen(lock) - strlen(".lock")), lock);
    int file = open(lock, O_RDWR | O_CLOEXEC);
    struct stat status;
    if (file >= 0) {
        if (fstat(file, &status) == 0 && time(NULL) - status.st_mtime > unused_seconds_max &&
            flock(file, LOCK_EX | LOCK_NB) == 0 && remove_tree(directory)) {
            unlink(lock);
        }
        close(file);
    }
    free(directory);
    free(lock);
}

static void remove_unused(const char *base, const char *id) {
    DIR *entries = opendir(base);
    if (entries == NULL) {
        return;
    }
    for (struct dirent *entry = readdir(entries); entry != NULL; entry = readdir(entries)) {
        size_t length = strlen(entry->d_name);
        if (length == strlen(id) + strlen(".lock") && strcmp(entry->d_name + strlen(id), ".lock") == 0 &&
            strncmp(entry->d_name, id, strlen(id)) != 0) {
            remove_if_unused(base, entry->d_name);
        }
    }
    closedir(entries);
}

/* Running programs keep the lock of their id, so those that unpack take turns by another one, which none keeps afterwards. */
static bool unpack_in_turn(const char *base, const char *directory, const struct archive *archive) {
    char *path = format_text("%s/unpacking", base);
    int turn = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    free(path);
    if (turn < 0) {
        return false;
    }
    bool good = flock(turn, LOCK_EX) == 0 && (exists(directory) || unpack_whole(directory, archive));
    int error = errno;
    if (good) {
        remove_unused(base, archive->id);
    }
    close(turn);
    errno = error;
    return good;
}

/* Keeps the shared lock, which protects the directory from removal: exec inherits the open file. */
static bool ensure_unpacked(const char *base, const char *directory, const struct archive *archive, int lock) {
    return flock(lock, LOCK_SH) == 0 && (exists(directory) || unpack_in_turn(base, directory, archive)) &&
           futimens(lock, NULL) == 0;
}

char *unpacked_directory(const char *base, const struct archive *archive) {
    char *directory = format_text("%s/%s", base, archive->id);
    char *lock_path = format_text("%s.lock", directory);
    bool good = make_directories(base) && is_ours_alone(base);
    if (good) {
        int lock = open(lock_path, O_RDWR | O_CREAT, 0600); // without O_CLOEXEC, so that it is held while the program runs
        if (lock >= 0) {
            good = ensure_unpacked(base, directory, archive, lock);
            if (!good) {
                int error = errno;
                close(lock);
                errno = error;
            }
        } else {
            good = exists(directory); // an existing directory can be used even if it is read-only
        }
    }
    free(lock_path);
    if (!good) {
        free(directory);
        return NULL;
    }
    return directory;
}
