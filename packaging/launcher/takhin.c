/* The `takhin` of an installation. It runs Java in its own process, without a shell or exec.
 *
 * It finds its directory from its own path after resolving symbolic links, and loads the Java launcher library of the runtime in
 * that directory. `serve` gets the daemon's JVM options, every other command those of a client.
 *
 *   <directory>/bin/takhin      this program
 *   <directory>/runtime/        the linked Java runtime
 *   <directory>/lib/            jars
 *   <directory>/lib/native/     the native libraries for compression
 *   <directory>/files           sizes and times of the files that the caches were created from, in class path order
 *   <directory>/jvm/            access.jvm, serve.jvm, few-cores.jvm, cli.jvm
 *   <directory>/quick           the commands that use the small cache, one per line
 *   <directory>/{serve,quick,cli}.aot ahead-of-time caches */
#include <dlfcn.h>
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <locale.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "arguments.h"
#include "machine.h"

/* JLI_Launch of JDK 25, src/java.base/share/native/libjli/java.h. */
typedef int (*launch_function)(int argc, char **argv, int jargc, const char **jargv, int appclassc,
                               const char **appclassv, const char *fullversion, const char *dotversion,
                               const char *program, const char *launcher, unsigned char javaargs,
                               unsigned char cpwildcard, unsigned char javaw, int ergo);

static char *installation_directory(void) {
    static char path[PATH_MAX];
    ssize_t length = readlink("/proc/self/exe", path, sizeof path - 1);
    if (length < 0) {
        die("can't read /proc/self/exe: %s. takhin needs /proc to be mounted.", strerror(errno));
    }
    path[length] = '\0';
    for (int level = 0; level < 2; level++) {
        char *slash = strrchr(path, '/');
        if (slash == NULL || slash == path) {
            die("%s is not in the bin directory of an installation.", path);
        }
        *slash = '\0';
    }
    if (strchr(path, ':') != NULL) {
        die("Java can't run from a directory with a colon in its path: %s. Move the installation.", path);
    }
    return path;
}

/* Arguments and output are UTF-8. With the C locale Java would only support ASCII, so it is replaced by C.UTF-8. */
static void coerce_locale(void) {
    const char *locale = setlocale(LC_CTYPE, "");
    if (locale == NULL || strcmp(locale, "C") == 0 || strcmp(locale, "POSIX") == 0) {
        setenv(getenv("LC_ALL") != NULL ? "LC_ALL" : "LC_CTYPE", "C.UTF-8", 1);
    }
}

static void clean_environment(bool serve) {
    /* The runtime finds its own libraries; a path with those of another JVM would make it re-execute itself. */
    unsetenv("LD_LIBRARY_PATH");
    if (!serve) {
        /* A daemon's Java options must not break a client, nor print "Picked up ...". */
        unsetenv("JAVA_TOOL_OPTIONS");
        unsetenv("_JAVA_OPTIONS");
    }
}

static void add_cache(struct arguments *arguments, const char *directory, const char *kind, bool intact, bool serve) {
    char *cache = format_text("%s/%s.aot", directory, kind);
    if (!intact && serve) {
        fprintf(stderr,
                "takhin: files in %s are not those its caches were made from; starting without caches. "
                "Install takhin again to start faster.\n",
                directory);
    }
    if (intact && access(cache, R_OK) == 0) {
        add(arguments, format_text("-XX:AOTCache=%s", cache));
    }
    free(cache);
}

/* The JVM loads all classes of a cache at start, so the most frequent commands have a small one. A command that is wrongly
 * classified as one of them works, but starts more slowly. */
static bool is_quick(const char *directory, char **words) {
    char *path = format_text("%s/quick", directory);
    bool quick = words[0] != NULL &&
                 (has_line(path, words[0]) ||
                  (words[1] != NULL && has_line(path, format_text("%s %s", words[0], words[1]))));
    free(path);
    return quick;
}

/* From this number of cores on, the JVM's own threads do not slow down the application. */
#define CORES_MANY 4

/* With few cores, the heap beyond this size is a quarter of the usual one, and the young generation grows no further. */
#define HEAP_MIB_FEW 384

static const char SELF_CGROUP[] = "/proc/self/cgroup";
static const char CGROUP_ROOT[] = "/sys/fs/cgroup";

static void add_heap(struct arguments *arguments, bool few) {
    long pages = sysconf(_SC_PHYS_PAGES);
    long page_bytes = sysconf(_SC_PAGE_SIZE);
    if (pages > 0 && page_bytes > 0) {
        uint64_t physical = (uint64_t)pages * (uint64_t)page_bytes;
        uint64_t heap = heap_mib(memory_limit(SELF_CGROUP, CGROUP_ROOT, physical));
        if (few) {
            /* The serial collector frees the old generation only when the heap is full, and its young generation is
             * smaller by default, so that each Raft entry would be promoted. */
            uint64_t small = heap > HEAP_MIB_FEW ? HEAP_MIB_FEW : heap;
            heap = heap / 4 > small ? heap / 4 : small;
            add(arguments, format_text("-Xmn%" PRIu64 "m", small / 6));
            /* The heap objects in the caches need additional space; otherwise the JVM does not start. */
            add(arguments, format_text("-Xms%" PRIu64 "m", small / 6 + 64));
        }
        add(arguments, format_text("-Xmx%" PRIu64 "m", heap));
    }
}

static uint64_t online_cores(void) {
    cpu_set_t set;
    return sched_getaffinity(0, sizeof set, &set) == 0 ? (uint64_t)CPU_COUNT(&set) : CORES_MANY;
}

/* With few cores, a concurrent collector takes CPU time from the application; see the figures in
 * docs/adr/0025-jvm-options.md. A collector in TAKHIN_JAVA_OPTS replaces this choice, because the JVM accepts only one. */
static void add_jvm_of_size(struct arguments *arguments, const char *directory, const char *user_options) {
    bool few = core_limit(SELF_CGROUP, CGROUP_ROOT, online_cores()) < CORES_MANY;
    if (few) {
        add_file(arguments, format_text("%s/jvm/few-cores.jvm", directory));
    }
    add_heap(arguments, few && !chooses_collector(user_options));
    if (!chooses_collector(user_options)) {
        add(arguments, format_text(few ? "-XX:+UseSerialGC" : "-XX:+UseG1GC"));
    }
}

/* Which standard streams are terminals, and the width of the output. Java would start a process for the width. */
static void add_terminals(struct arguments *arguments) {
    char terminals[] = "012", *end = terminals;
    for (int descriptor = 0; descriptor <= 2; descriptor++) {
        if (isatty(descriptor)) {
            *end++ = (char)('0' + descriptor);
        }
    }
    *end = '\0';
    add(arguments, format_text("-Dtakhin.terminals=%s", terminals));
    struct winsize size;
    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) {
        add(arguments, format_text("-Dtakhin.columns=%d", size.ws_col));
    }
}

static launch_function load_launcher(const char *directory) {
    char *path = format_text("%s/runtime/lib/libjli.so", directory);
    void *library = dlopen(path, RTLD_NOW | RTLD_GLOBAL);
    if (library == NULL) {
        die("can't load the Java runtime: %s. The installation is damaged: install takhin again.", dlerror());
    }
    launch_function launch = NULL;
    *(void **)&launch = dlsym(library, "JLI_Launch");
    if (launch == NULL) {
        die("%s is not a Java runtime of this release: install takhin again.", path);
    }
    free(path);
    return launch;
}

/* Whether the command is serve. It can follow options with values; if that is ambiguous, a client starts
 * with the daemon's JVM options, which is slower but works. */
static bool is_serve(char **words) {
    while (*words != NULL && (*words)[0] == '-') {
        words++;
        if (*words != NULL && (*words)[0] != '-' && strcmp(*words, "serve") != 0) {
            words++;
        }
    }
    return *words != NULL && strcmp(*words, "serve") == 0;
}

/* Java prints a stack trace without one. Another directory in its place would change the meaning of relative paths. */
static void require_working_directory(void) {
    char path[PATH_MAX];
    if (getcwd(path, sizeof path) == NULL) {
        fprintf(stderr, "takhin: the working directory %s; change to another one\n",
                errno == ENOENT ? "was deleted" : "can't be determined");
        exit(2);
    }
}

int main(int argc, char **argv) {
    reserve_standard_streams();
    require_working_directory();
    bool serve = argc > 1 && is_serve(argv + 1);
    const char *directory = installation_directory();
    struct arguments arguments = {0};
    char *class_path = NULL;

    clean_environment(serve);
    coerce_locale();
    if (serve) {
        /* Files of the daemon are for its user only. Java needs a tenth of a second for its first system call of this kind. */
        umask(077);
    }
    add(&arguments, argc > 0 ? argv[0] : format_text("takhin"));
    bool intact = read_file_list(directory, &class_path);
    const char *kind = serve ? "serve" : is_quick(directory, argv + 1) ? "quick" : "cli";
    add_cache(&arguments, directory, kind, intact, serve);
    if (serve) {
        add_file(&arguments, format_text("%s/jvm/access.jvm", directory));
        const char *user_options = getenv("TAKHIN_JAVA_OPTS");
        user_options = user_options == NULL ? "" : user_options;
        add_file(&arguments, format_text("%s/jvm/serve.jvm", directory));
        add_jvm_of_size(&arguments, directory, user_options);
        add_words(&arguments, user_options);
    } else {
        add_file(&arguments, format_text("%s/jvm/cli.jvm", directory));
        add_terminals(&arguments);
    }
    char *temporary = executable_temporary_directory();
    if (temporary != NULL) {
        add(&arguments, format_text("-Djava.io.tmpdir=%s", temporary));
    }
    /* Without these, LZ4, snappy and zstd unpack their libraries into the temporary directory. */
    add(&arguments, format_text("-Djava.library.path=%s/lib/native", directory));
    add(&arguments, format_text("-Dorg.xerial.snappy.use.systemlib=true"));
    add(&arguments, format_text("-DZstdNativePath=%s/lib/native/libzstd-jni.so", directory));
    add(&arguments, format_text("-cp"));
    add(&arguments, class_path);
    add(&arguments, format_text("io.takhin.cli.Main"));
    for (int i = 1; i < argc; i++) {
        add(&arguments, argv[i]);
    }
    return load_launcher(directory)(arguments.count, arguments.words, 0, NULL, 0, NULL, "25", "0.0", "takhin", "takhin",
                                 0, 0, 0, 0);
}
