/*
 * Performs the file operations in its arguments, such as "open a", "write text" and "fsync". Prints
 * the data that it reads, and the operations that fail. The first argument is the directory.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <unistd.h>

static int file = -1;

static long print_content(void) {
  char bytes[256];
  ssize_t count = pread(file, bytes, sizeof bytes, 0);
  return count < 0 ? -1 : printf("%.*s\n", (int)count, bytes);
}

static long print_space(void) {
  struct statvfs disk;
  return statvfs(".", &disk) != 0 ? -1 : puts(disk.f_bavail == 0 ? "full" : "not full");
}

static long perform(const char *name, char *one, char *other) {
  struct iovec parts[] = {{one, strlen(one)}, {other, strlen(other)}};
  if (strcmp(name, "open") == 0) return file = open(one, O_RDWR | O_CREAT, 0600);
  if (strcmp(name, "append") == 0) return file = open(one, O_RDWR | O_APPEND);
  if (strcmp(name, "close") == 0) return close(file);
  if (strcmp(name, "write") == 0) return write(file, one, strlen(one));
  if (strcmp(name, "writev") == 0) return writev(file, parts, 2);
  if (strcmp(name, "pwrite") == 0) return pwrite(file, one, strlen(one), atol(other));
  if (strcmp(name, "pread") == 0) return print_content();
  if (strcmp(name, "fsync") == 0) return fsync(file);
  if (strcmp(name, "fdatasync") == 0) return fdatasync(file);
  if (strcmp(name, "sync_file_range") == 0) {
    return sync_file_range(file, 0, 0, SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER);
  }
  if (strcmp(name, "fallocate") == 0) return fallocate(file, FALLOC_FL_KEEP_SIZE, 0, atol(one));
  if (strcmp(name, "ftruncate") == 0) return ftruncate(file, atol(one));
  if (strcmp(name, "link") == 0) return link(one, other);
  if (strcmp(name, "rename") == 0) return rename(one, other);
  if (strcmp(name, "unlink") == 0) return unlink(one);
  if (strcmp(name, "unlinkat") == 0) return unlinkat(AT_FDCWD, one, 0);
  if (strcmp(name, "statvfs") == 0) return print_space();
  exit(2);
}

int main(int count, char **arguments) {
  if (count < 2 || chdir(arguments[1]) != 0) {
    return 1;
  }
  for (int i = 2; i < count; i++) {
    char name[64] = "", one[64] = "", other[64] = "";
    sscanf(arguments[i], "%63s %63s %63s", name, one, other);
    if (perform(name, one, other) < 0) {
      printf("%s: %s\n", name, strerror(errno));
    }
  }
  return 0;
}
