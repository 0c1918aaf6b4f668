/*
 * Simulates a disk. The library is loaded before all others (LD_PRELOAD), and makes SIGKILL lose
 * the unsynced data of the files in the data directory, like a power failure:
 *
 * - The bytes of pwrite stay in the memory of the process until the file is synced.
 * - The bytes of write and writev go to the file at once, because databases read such files with
 *   stdio and mmap. A table in shared memory has the length to which the parent process cuts the
 *   file after SIGKILL.
 *
 * Only fsync and fdatasync make data durable; sync_file_range does not. Changes of directories and
 * writes through mmap are never lost. Further faults are controlled by a page of shared memory,
 * which the parent process writes.
 *
 * Environment variables:
 * TORTURE_DISK_ROOT: the data directory
 * TORTURE_DISK_CONTROL: the file of the control page and the table
 * TORTURE_DISK_KEEP: the percentage of unsynced data that survives SIGKILL
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

/* The bytes of the control page. */
enum { FAIL_SYNC = 0, FAIL_WRITE = 1, NO_SPACE = 2, SYNC_MILLIS_LOW = 4, SYNC_MILLIS_HIGH = 5 };

enum { PIECE = 512, CONTROL_BYTES = 65536, TABLE_OFFSET = 4096, OPEN_DIRECTORIES = 16 };

/* An entry of the table: a file with unsynced appends. The inode of a free entry is 0. */
struct appended {
  uint64_t inode;
  int64_t surviving_length;
};

enum { ENTRIES = (CONTROL_BYTES - TABLE_OFFSET) / sizeof(struct appended) };

struct piece {
  dev_t device;
  ino_t inode;
  off64_t position;
  size_t length;
  struct piece *next;
  unsigned char bytes[];
};

static struct piece *first;
static struct piece **last = &first;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static volatile unsigned char *control;
static volatile struct appended *table;
static char root[4096];
static size_t root_length;
static int keep;
static unsigned int seed;

static ssize_t (*real_pwrite)(int, const void *, size_t, off64_t);
static ssize_t (*real_pread)(int, void *, size_t, off64_t);
static int (*real_fsync)(int);
static int (*real_fdatasync)(int);
static int (*real_ftruncate)(int, off64_t);
static int (*real_unlink)(const char *);
static int (*real_unlinkat)(int, const char *, int);
static int (*real_rename)(const char *, const char *);
static int (*real_statvfs)(const char *, struct statvfs64 *);

__attribute__((constructor)) static void begin(void) {
  real_pwrite = dlsym(RTLD_NEXT, "pwrite64");
  real_pread = dlsym(RTLD_NEXT, "pread64");
  real_fsync = dlsym(RTLD_NEXT, "fsync");
  real_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
  real_ftruncate = dlsym(RTLD_NEXT, "ftruncate64");
  real_unlink = dlsym(RTLD_NEXT, "unlink");
  real_unlinkat = dlsym(RTLD_NEXT, "unlinkat");
  real_rename = dlsym(RTLD_NEXT, "rename");
  real_statvfs = dlsym(RTLD_NEXT, "statvfs64");
  const char *path = getenv("TORTURE_DISK_ROOT");
  if (path != NULL && realpath(path, root) != NULL) {
    root_length = strlen(root);
  }
  const char *share = getenv("TORTURE_DISK_KEEP");
  keep = share == NULL ? 0 : atoi(share);
  seed = (unsigned int)getpid();
  const char *page = getenv("TORTURE_DISK_CONTROL");
  int file = page == NULL ? -1 : open(page, O_RDWR | O_CLOEXEC);
  if (file >= 0) {
    void *mapped = mmap(NULL, CONTROL_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (mapped != MAP_FAILED) {
      control = mapped;
      table = (volatile struct appended *)(control + TABLE_OFFSET);
    }
    close(file);
  }
}

static int is_set(int what) { return control != NULL && control[what] != 0; }

/* Whether a file is a regular file in the data directory. Stores its status in *what. */
static int is_ours(int file, struct stat *what) {
  char link[64];
  char path[4096];
  if (root_length == 0 || fstat(file, what) != 0 || !S_ISREG(what->st_mode)) {
    return 0;
  }
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  ssize_t length = readlink(link, path, sizeof path - 1);
  return length > (ssize_t)root_length && memcmp(path, root, root_length) == 0
      && path[root_length] == '/';
}

/* Whether writes must fail now. Sets errno in that case. */
static int refuses_writes(void) {
  if (is_set(FAIL_WRITE) || is_set(NO_SPACE)) {
    errno = is_set(NO_SPACE) ? ENOSPC : EIO;
    return 1;
  }
  return 0;
}

/* Returns the entry of an inode, or a free one for 0; NULL if there is none. Needs the lock. */
static volatile struct appended *entry_of(uint64_t inode) {
  for (size_t i = 0; table != NULL && i < ENTRIES; i++) {
    if (table[i].inode == inode) {
      return &table[i];
    }
  }
  return NULL;
}

/* Lets all appends of a file survive. The caller holds the lock. */
static void free_entry(ino_t inode) {
  volatile struct appended *entry = entry_of(inode);
  if (entry != NULL) {
    entry->inode = 0;
  }
}

/* Records that bytes are about to be written at the end of a file. */
static void note_append(const struct stat *what, size_t length) {
  pthread_mutex_lock(&lock);
  volatile struct appended *entry = entry_of(what->st_ino);
  if (entry == NULL || entry->surviving_length >= what->st_size) {
    entry = entry == NULL ? entry_of(0) : entry;
    if (entry != NULL) {
      /* An append survives only after all earlier ones. The first lost one may be torn. */
      size_t torn = keep == 0 ? 0 : (size_t)rand_r(&seed) % (length + 1);
      size_t surviving = rand_r(&seed) % 100 < keep ? length : torn;
      entry->surviving_length = what->st_size + (int64_t)surviving;
      entry->inode = what->st_ino;
    }
  }
  pthread_mutex_unlock(&lock);
}

ssize_t writev(int file, const struct iovec *parts, int count) {
  struct stat what;
  if (is_ours(file, &what)) {
    size_t length = 0;
    for (int i = 0; i < count; i++) {
      length += parts[i].iov_len;
    }
    if (refuses_writes()) {
      return -1;
    }
    note_append(&what, length);
  }
  return syscall(SYS_writev, file, parts, count);
}

ssize_t write(int file, const void *bytes, size_t length) {
  struct stat what;
  if (is_ours(file, &what)) {
    if (refuses_writes()) {
      return -1;
    }
    note_append(&what, length);
  }
  return syscall(SYS_write, file, bytes, length);
}

/* Discards the unsynced writes of a file. The caller holds the lock. */
static void forget(dev_t device, ino_t inode) {
  struct piece **link = &first;
  while (*link != NULL) {
    struct piece *each = *link;
    if (each->device == device && each->inode == inode) {
      *link = each->next;
      free(each);
    } else {
      link = &each->next;
    }
  }
  last = link;
}

/* Forgets a file that is about to lose a name, unless it has another one. Needs the lock. */
static void forget_path(int directory, const char *path) {
  struct stat what;
  if (fstatat(directory, path, &what, AT_SYMLINK_NOFOLLOW) == 0 && what.st_nlink == 1) {
    forget(what.st_dev, what.st_ino);
    free_entry(what.st_ino);
  }
}

/* Writes the unsynced data of a file to the disk, oldest first. The caller holds the lock. */
static int write_out(int file, dev_t device, ino_t inode) {
  for (struct piece *each = first; each != NULL; each = each->next) {
    if (each->device == device && each->inode == inode) {
      size_t done = 0;
      while (done < each->length) {
        ssize_t now =
            real_pwrite(file, each->bytes + done, each->length - done, each->position + done);
        if (now < 0) {
          return -1;
        }
        done += (size_t)now;
      }
    }
  }
  forget(device, inode);
  return 0;
}

static int write_out_path(const char *path, const struct stat *what, int kind, struct FTW *place) {
  (void)place;
  int file = first != NULL && kind == FTW_F ? open(path, O_WRONLY | O_CLOEXEC) : -1;
  if (file >= 0) {
    if (write_out(file, what->st_dev, what->st_ino) != 0) {
      perror(path);
    }
    close(file);
  }
  return 0;
}

/*
 * Lets the bytes of pwrite survive an orderly exit, as the page cache does. If no unsynced data may
 * survive, they are lost, like in a power failure just after the exit.
 */
__attribute__((destructor)) static void end(void) {
  if (keep > 0 && root_length > 0) {
    pthread_mutex_lock(&lock);
    if (first != NULL && nftw(root, write_out_path, OPEN_DIRECTORIES, FTW_PHYS) != 0) {
      perror(root);
    }
    pthread_mutex_unlock(&lock);
  }
}

static int hold(const struct stat *what, const unsigned char *bytes, size_t length, off64_t at) {
  struct piece *piece = malloc(sizeof *piece + length);
  if (piece == NULL) {
    errno = ENOMEM;
    return -1;
  }
  piece->device = what->st_dev;
  piece->inode = what->st_ino;
  piece->position = at;
  piece->length = length;
  piece->next = NULL;
  memcpy(piece->bytes, bytes, length);
  *last = piece;
  last = &piece->next;
  return 0;
}

/*
 * Writes a random share of the 512-byte pieces to the real file at once, so that they survive
 * SIGKILL without a sync. Reads of the process are not affected.
 */
static void leak(int file, const unsigned char *bytes, size_t length, off64_t at) {
  for (size_t done = 0; done < length;) {
    size_t now = PIECE - (size_t)((at + (off64_t)done) % PIECE);
    now = now > length - done ? length - done : now;
    if (rand_r(&seed) % 100 < keep) {
      ssize_t unused = real_pwrite(file, bytes + done, now, at + (off64_t)done);
      (void)unused;
    }
    done += now;
  }
}

ssize_t pwrite64(int file, const void *bytes, size_t length, off64_t at) {
  struct stat what;
  if (length == 0 || !is_ours(file, &what)) {
    return real_pwrite(file, bytes, length, at);
  }
  if (refuses_writes()) {
    return -1;
  }
  pthread_mutex_lock(&lock);
  int failed = fstat(file, &what);
  if (failed == 0 && what.st_size < at + (off64_t)length) {
    /* Allocates the space now, so that a full disk fails the write and not the sync. */
    off64_t from = what.st_size;
    failed = posix_fallocate64(file, from, at + (off64_t)length - from);
    errno = failed;
    failed = failed == 0 ? 0 : -1;
  }
  if (failed == 0) {
    failed = hold(&what, bytes, length, at);
  }
  if (failed == 0 && keep > 0) {
    leak(file, bytes, length, at);
  }
  pthread_mutex_unlock(&lock);
  return failed == 0 ? (ssize_t)length : -1;
}

/* Whether the process holds no unsynced data. */
static int is_all_synced(void) {
  pthread_mutex_lock(&lock);
  int none = first == NULL;
  pthread_mutex_unlock(&lock);
  return none;
}

ssize_t pread64(int file, void *bytes, size_t length, off64_t at) {
  struct stat what;
  if (is_all_synced() || !is_ours(file, &what)) {
    return real_pread(file, bytes, length, at);
  }
  pthread_mutex_lock(&lock);
  ssize_t count = real_pread(file, bytes, length, at);
  for (struct piece *each = first; count > 0 && each != NULL; each = each->next) {
    off64_t from = each->position > at ? each->position : at;
    off64_t end = each->position + (off64_t)each->length;
    off64_t upto = end < at + count ? end : at + count;
    if (each->device == what.st_dev && each->inode == what.st_ino && from < upto) {
      memcpy((unsigned char *)bytes + (from - at), each->bytes + (from - each->position),
             (size_t)(upto - from));
    }
  }
  pthread_mutex_unlock(&lock);
  return count;
}

/* Replaces the unsynced appends of a file by zeros. The caller holds the lock. */
static void lose_appends(int file, const struct stat *what) {
  volatile struct appended *entry = entry_of(what->st_ino);
  if (entry != NULL && entry->surviving_length < what->st_size) {
    syscall(SYS_fallocate, file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
            entry->surviving_length, what->st_size - entry->surviving_length);
  }
}

static int sync_one(int file, int (*real)(int)) {
  struct stat what;
  if (!is_ours(file, &what)) {
    return real(file);
  }
  int millis = control == NULL ? 0 : control[SYNC_MILLIS_LOW] + 256 * control[SYNC_MILLIS_HIGH];
  if (millis > 0) {
    usleep((useconds_t)millis * 1000);
  }
  pthread_mutex_lock(&lock);
  int failed;
  if (is_set(FAIL_SYNC)) {
    /* Like the kernel: the data is lost, and the next sync succeeds. */
    forget(what.st_dev, what.st_ino);
    lose_appends(file, &what);
    errno = EIO;
    failed = -1;
  } else {
    free_entry(what.st_ino);
    failed = write_out(file, what.st_dev, what.st_ino);
  }
  pthread_mutex_unlock(&lock);
  return failed == 0 ? real(file) : -1;
}

int fsync(int file) { return sync_one(file, real_fsync); }

int fdatasync(int file) { return sync_one(file, real_fdatasync); }

int ftruncate64(int file, off64_t length) {
  struct stat what;
  if (is_ours(file, &what)) {
    pthread_mutex_lock(&lock);
    int failed = write_out(file, what.st_dev, what.st_ino);
    pthread_mutex_unlock(&lock);
    if (failed != 0) {
      return -1;
    }
  }
  return real_ftruncate(file, length);
}

int unlink(const char *path) {
  pthread_mutex_lock(&lock);
  forget_path(AT_FDCWD, path);
  pthread_mutex_unlock(&lock);
  return real_unlink(path);
}

int unlinkat(int directory, const char *path, int flags) {
  pthread_mutex_lock(&lock);
  forget_path(directory, path);
  pthread_mutex_unlock(&lock);
  return real_unlinkat(directory, path, flags);
}

int rename(const char *from, const char *to) {
  pthread_mutex_lock(&lock);
  forget_path(AT_FDCWD, to);
  pthread_mutex_unlock(&lock);
  return real_rename(from, to);
}

int statvfs64(const char *path, struct statvfs64 *into) {
  int failed = real_statvfs(path, into);
  if (failed == 0 && is_set(NO_SPACE)) {
    into->f_bavail = 0;
    into->f_bfree = 0;
  }
  return failed;
}

int fallocate64(int file, int mode, off64_t at, off64_t length) {
  struct stat what;
  if ((mode & FALLOC_FL_PUNCH_HOLE) == 0 && is_ours(file, &what) && refuses_writes()) {
    return -1;
  }
  return (int)syscall(SYS_fallocate, file, mode, at, length);
}

/* Native libraries also call these functions by their names without 64. */

ssize_t pwrite(int file, const void *bytes, size_t length, off_t at) {
  return pwrite64(file, bytes, length, at);
}

ssize_t pread(int file, void *bytes, size_t length, off_t at) {
  return pread64(file, bytes, length, at);
}

int ftruncate(int file, off_t length) { return ftruncate64(file, length); }

int fallocate(int file, int mode, off_t at, off_t length) {
  return fallocate64(file, mode, at, length);
}

int statvfs(const char *path, struct statvfs *into) {
  return statvfs64(path, (struct statvfs64 *)into);
}
