#ifndef TAKHIN_ARGUMENTS_H
#define TAKHIN_ARGUMENTS_H

#include <stdbool.h>
#include <stddef.h>

/* The JVM's arguments, in order. Grows as needed; exits if out of memory. Never freed, because the JVM keeps it. */
struct arguments {
    char **words;
    int count;
    int capacity;
};

/* Prints "takhin: ..." to stderr and exits with 1. */
_Noreturn void die(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Returns a new string; exits if out of memory. */
char *format_text(const char *format, ...) __attribute__((format(printf, 1, 2)));

void add(struct arguments *arguments, char *word);

/* Adds each line of a JVM option file; empty lines and lines that begin with # are skipped. Dies when unreadable. */
void add_file(struct arguments *arguments, const char *path);

/* Whether a file has exactly this line; false when it can't be read. */
bool has_line(const char *path, const char *wanted);

/* Adds the words of a text, separated by white space. Quoting is not supported. */
void add_words(struct arguments *arguments, const char *text);

/* Whether a text has a JVM option that selects a garbage collector. */
bool chooses_collector(const char *text);

/* Reads the directory's list of files, which the build wrote: lines of "<size> <mtime in seconds> <path in the directory>".
 *
 * class_path gets the jars in the list's order, joined with colons. Returns whether every file has the recorded size
 * and time. Otherwise the ahead-of-time caches must not be used: JDK 25.0.3 runs old code from a cache after a jar was
 * replaced (JDK-8377932). Dies when the list is unreadable or names no jar. */
bool read_file_list(const char *directory, char **class_path);

/* Keeps the next file that is opened from becoming a standard stream that was closed. Input and output still fail. */
void reserve_standard_streams(void);

#endif
