// With LD_PRELOAD, paths with /bucket/ have no hard links and no locks, and their folders cannot be renamed.
//
// KILL_AT     ends the process with SIGKILL before it renames a file to a path with this ending, or deletes that file
// NO_RENAME   also refuses to rename files, as Mountpoint for S3 does
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define NEXT(function) ((__typeof__(&function)) dlsym(RTLD_NEXT, #function))

static int in_bucket(const char *path) { return strstr(path, "/bucket/") != NULL; }

static int refuse(int error) {
    errno = error;
    return -1;
}

static void kill_at(const char *path) {
    const char *ending = getenv("KILL_AT");
    const char *found = ending ? strstr(path, ending) : NULL;
    if (found && !strcmp(found, ending)) raise(SIGKILL);
}

int rename(const char *from, const char *to) {
    struct stat source;
    if (in_bucket(from) && getenv("NO_RENAME")) return refuse(ENOSYS);
    if (in_bucket(from) && !lstat(from, &source) && S_ISDIR(source.st_mode)) return refuse(EMFILE);
    kill_at(to);
    return NEXT(rename)(from, to);
}

int unlink(const char *path) {
    kill_at(path);
    return NEXT(unlink)(path);
}

int link(const char *from, const char *to) { return in_bucket(to) ? refuse(ENOSYS) : NEXT(link)(from, to); }

int fcntl(int file, int command, ...) {
    va_list rest;
    va_start(rest, command);
    void *argument = va_arg(rest, void *);
    va_end(rest);
    if (command == F_SETLK || command == F_SETLKW) {
        char name[64], path[PATH_MAX] = "";
        snprintf(name, sizeof name, "/proc/self/fd/%d", file);
        if (readlink(name, path, sizeof path - 1) > 0 && in_bucket(path)) return refuse(ENOLCK);
    }
    return NEXT(fcntl)(file, command, argument);
}

int fcntl64(int file, int command, ...) __attribute__((alias("fcntl")));
