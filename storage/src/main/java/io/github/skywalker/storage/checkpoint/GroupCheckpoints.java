package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.ReadOnlyDisk;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.SmallLists;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checkpoints of one group on disk, each in a directory {@code
 * groups/GROUP/checkpoint-INSTANCE/}. A directory gets this name only after its files and its
 * manifest were synced, or a {@linkplain CheckpointCopies copy} of them. So a checkpoint with this
 * name is complete.
 *
 * <p>Thread: any, for methods that only read. One thread at a time, for methods that write, receive
 * or delete. The group's directory is created when there is something to store.
 */
public final class GroupCheckpoints {

  private static final String GROUPS = "groups";

  static final String MANIFEST = "manifest";

  private static final String SEALED = "checkpoint-";
  private static final String TAKING = "taking-";
  private static final String TRIAL = TAKING + "trial"; // A start deletes it.
  private static final String DELETED = "deleted-";
  private static final String REPLACED = "replaced-";

  private static final String EMPTIED = "emptied";
  private static final String MACHINE = "machine-";

  private static final Logger log = LoggerFactory.getLogger(GroupCheckpoints.class);

  final Disk disk;
  private final Path dataDirectory;
  private final int group;
  private final SuspectState suspect;
  private final GroupMarkers markers;
  private final CheckpointCopies copies;

  /** The newest one first. Replaced under the lock of this object. */
  private volatile List<Long> instances = List.of();

  /** The newest checkpoint whose manifest was read or written; null if there is none. */
  private volatile CheckpointSize measured = CheckpointSize.NONE;

  /** The size of each checkpoint that was the newest one in this process, by its instance. */
  private volatile Map<Long, Long> sizes = Map.of();

  /** The checkpoint that an unfinished replacement has renamed; 0 if there is none. */
  private volatile long displaced;

  /** The {@link #ofMachines} before a checkpoint was received; 0 if it is the newest one. */
  private volatile long beforeReceived;

  /** Held while a checkpoint is replaced. */
  private final Object replacementLock = new Object();

  /** Guarded by {@link #replacementLock}. */
  private int replacements;

  /** Whether this process has synced the names that lead to {@link #directory()}. */
  private volatile boolean isPathDurable;

  private record CheckpointSize(
      long instance,
      long bytes,
      long copiedBytes,
      long eventBytes,
      boolean hasImmutableFiles,
      int checksum) {
    static final CheckpointSize NONE = new CheckpointSize(0, 0, 0, 0, false, 0);
  }

  private GroupCheckpoints(Disk disk, Path dataDirectory, int group, CheckpointCopies copies) {
    this.copies = copies;
    this.disk = disk;
    this.dataDirectory = dataDirectory;
    this.group = group;
    this.suspect = new SuspectState(this);
    this.markers = new GroupMarkers(this);
  }

  /**
   * Opens the checkpoints of a group, and deletes those that a crash has left incomplete.
   *
   * @param dataDirectory a backup, or a data directory without {@link CheckpointCopies}
   */
  public static GroupCheckpoints open(Disk disk, Path dataDirectory, int group) throws IOException {
    return open(disk, dataDirectory, group, CheckpointCopies.none(disk, dataDirectory));
  }

  static GroupCheckpoints open(Disk disk, Path dataDirectory, int group, CheckpointCopies copies)
      throws IOException {
    GroupCheckpoints opened = new GroupCheckpoints(disk, dataDirectory, group, copies);
    if (opened.list()) {
      opened.deleteIncomplete();
    }
    return opened;
  }

  /** Opens the checkpoints of a group for reading only, and changes nothing on disk. */
  public static GroupCheckpoints openReadOnly(Path dataDirectory, int group) throws IOException {
    Disk disk = new ReadOnlyDisk();
    return listed(disk, dataDirectory, group, CheckpointCopies.none(disk, dataDirectory));
  }

  static GroupCheckpoints listed(Disk disk, Path dataDirectory, int group, CheckpointCopies copies)
      throws IOException {
    GroupCheckpoints opened = new GroupCheckpoints(disk, dataDirectory, group, copies);
    var _ = opened.list();
    return opened;
  }

  /** Reads the names in the directory of the group. Returns whether it exists. */
  private boolean list() throws IOException {
    if (!disk.exists(directory())) {
      return false;
    }
    for (String name : disk.list(directory())) {
      markers.listed(name);
      if (SuspectState.DIRECTORIES.contains(name)) {
        suspect.setExists(true);
      }
      long sealed = instanceOf(SEALED, name);
      if (sealed > 0) {
        add(sealed);
      }
      long replaced = instanceOf(REPLACED, name);
      if (replaced > 0 && !disk.exists(directory().resolve(SEALED + replaced))) {
        add(replaced);
        displaced = replaced;
      }
    }
    beforeReceived = markers.beforeUnloaded(newest());
    return true;
  }

  /** Returns the directory of a group, relative to the data directory. */
  public static Path relativeDirectory(int group) {
    return Path.of(GROUPS, Integer.toString(group));
  }

  private static Path groupsIn(Path dataDirectory) {
    return dataDirectory.toAbsolutePath().normalize().resolve(GROUPS);
  }

  /** Returns the ids of the groups that have a directory for checkpoints in a data directory. */
  public static SortedSet<Integer> groups(Disk disk, Path dataDirectory) throws IOException {
    Path directory = groupsIn(dataDirectory);
    SortedSet<Integer> ids = new TreeSet<>();
    if (disk.exists(directory)) {
      for (String name : disk.list(directory)) {
        if (name.matches("\\d{1,9}")) {
          ids.add(Integer.parseInt(name));
        }
      }
    }
    return ids;
  }

  private void deleteIncomplete() throws IOException {
    undoReplacement();
    List<String> names = disk.list(directory());
    for (String name : names) {
      if (name.startsWith(TAKING)
          || name.startsWith(DELETED)
          || name.endsWith(DurableFiles.TEMPORARY_SUFFIX)) {
        DurableFiles.deleteTree(disk, directory().resolve(name));
      }
    }
    for (String name : names) {
      long begun = StagedCheckpoint.instanceOf(name);
      if (begun > 0 && begun <= newest()) { // The group has reached this instance in another way.
        DurableFiles.deleteTree(disk, directory().resolve(name));
      }
    }
    // A killed process may have renamed a directory without syncing its name.
    disk.syncDirectory(directory());
    for (String name : names) {
      if (name.startsWith(REPLACED)) {
        discard(directory().resolve(name));
      }
    }
    if (markers.isDamaged() && isEmptied(newest())) {
      deleteFilesOf(newest());
    }
  }

  private void undoReplacement() throws IOException {
    if (displaced != 0) {
      disk.rename(directoryOf(displaced), directory().resolve(SEALED + displaced));
      displaced = 0;
    }
  }

  /**
   * Returns the instance in a name that begins with this prefix; 0 if the name has another form.
   */
  static long instanceOf(String first, String name) {
    if (!name.startsWith(first)) {
      return 0;
    }
    try {
      return Long.parseLong(name.substring(first.length()));
    } catch (NumberFormatException foreign) {
      return 0;
    }
  }

  public int group() {
    return group;
  }

  /** The labels that the node of these checkpoints knows. */
  public Labels labels() {
    return copies.labels;
  }

  /** The group in a log line. */
  public String label() {
    return labels().ofGroup(group);
  }

  /** Returns the directory of the group, which may not exist. */
  Path directory() {
    return groupsIn(dataDirectory).resolve(Integer.toString(group));
  }

  /** Returns the instances of all checkpoints, the newest first. */
  public List<Long> instances() {
    return instances;
  }

  /** Returns the instance of the newest checkpoint; 0 if there is none. */
  public long newest() {
    List<Long> present = instances;
    return present.isEmpty() ? 0 : present.get(0);
  }

  /**
   * Returns the checkpoint that shares its files with the machines. That is the newest one, unless
   * it was received and not loaded, because the replica had caught up from a log. Rule C10.
   */
  long ofMachines() {
    long before = beforeReceived;
    return before > 0 && instances.contains(before) ? before : newest();
  }

  /** Called before a received checkpoint gets its name. A repair always loads that one. */
  void receiving(long instance) throws IOException {
    long own = ofMachines();
    if (own > 0 && !markers.isDamaged() && sharesFiles(own)) {
      markers.noteUnloaded(instance, own);
      beforeReceived = own;
    } else {
      beforeReceived = 0;
      markers.forgetUnloaded();
    }
  }

  private boolean sharesFiles(long instance) throws IOException {
    try {
      return !immutableFiles(manifest(instance)).isEmpty();
    } catch (DamagedException damaged) {
      return false; // It has no checksums that a later checkpoint could keep.
    }
  }

  /** Notes that the machines begin to load a checkpoint. Thread: any. */
  public void loading(long instance) throws IOException {
    if (beforeReceived > 0 && instance > beforeReceived) {
      beforeReceived = 0;
      markers.forgetUnloaded();
    }
  }

  /** Notes that the machines share their files with a new checkpoint of their own. */
  private void written(long instance) throws IOException {
    if (beforeReceived > 0 && instance < newest()) {
      beforeReceived = instance;
      markers.noteUnloaded(newest(), instance);
    } else if (beforeReceived > 0) {
      beforeReceived = 0;
      markers.forgetUnloaded();
    }
  }

  private synchronized void add(long instance) {
    SortedSet<Long> all = new TreeSet<>(Comparator.reverseOrder());
    all.addAll(SmallLists.with(instances, instance));
    instances = List.copyOf(all);
  }

  private synchronized void noteSize(long instance, long bytes) {
    Map<Long, Long> next = new HashMap<>(sizes);
    next.put(instance, bytes);
    next.keySet().retainAll(instances);
    sizes = Map.copyOf(next);
  }

  private synchronized void remove(long instance) {
    instances = SmallLists.without(instances, instance);
  }

  /** Returns the size of the newest checkpoint; 0 if there is none or it was not read yet. */
  public long newestBytes() {
    return sizeOfNewest().bytes();
  }

  /** Returns the {@link CheckpointManifest#checksum} of the newest checkpoint, or 0 likewise. */
  public int newestChecksum() {
    return sizeOfNewest().checksum();
  }

  private CheckpointSize sizeOfNewest() {
    CheckpointSize known = measured;
    return known.instance() == newest() ? known : CheckpointSize.NONE;
  }

  /**
   * Returns the size of the newest checkpoint that was read or written, without the files that it
   * has linked; 0 if there was none.
   */
  public long copiedBytes() {
    return measured.copiedBytes();
  }

  /** Returns the size of a checkpoint; that of the newest one if it was not read. */
  public long estimatedBytes(long instance) {
    return sizes.getOrDefault(instance, newestBytes());
  }

  /** Reads the sizes of the older checkpoints that are not known since the start. */
  public void measureOlder() throws IOException {
    for (long instance : instances()) {
      if (instance != newest() && !sizes.containsKey(instance)) {
        noteSize(instance, manifest(instance).totalBytes());
      }
    }
  }

  /** Returns the part of {@link #newestBytes} that consists of events. */
  public long eventBytes() {
    return sizeOfNewest().eventBytes();
  }

  /** Returns whether the newest checkpoint was read or written, and has immutable files. */
  public boolean hasImmutableFiles() {
    return sizeOfNewest().hasImmutableFiles();
  }

  public Path directoryOf(long instance) {
    return directory()
        .resolve((displaced > 0 && instance == displaced ? REPLACED : SEALED) + instance);
  }

  Path sealedDirectory(long instance) {
    return directory().resolve(SEALED + instance);
  }

  Path takingDirectory(long instance) {
    return directory().resolve(TAKING + instance);
  }

  public static Path machineDirectory(Path checkpoint, int machine) {
    return checkpoint.resolve(MACHINE + machine);
  }

  /** Returns the beginning of the names of a machine's files in a manifest. */
  public static String machinePrefix(int machine) {
    return MACHINE + machine + "/";
  }

  /**
   * Returns the directory of a machine in a checkpoint. Creates an empty one if the machine has
   * written no files.
   */
  public Path machineDirectory(long instance, int machine) throws IOException {
    Path found = machineDirectory(directoryOf(instance), machine);
    disk.createDirectories(found);
    return found;
  }

  /**
   * Returns the machines that have a directory in a checkpoint, which may be empty. A received
   * checkpoint has no empty directories before it is loaded.
   */
  public SortedSet<Integer> machines(long instance) throws IOException {
    SortedSet<Integer> ids = new TreeSet<>();
    for (String name : disk.list(directoryOf(instance))) {
      long id = instanceOf(MACHINE, name);
      if (id == (int) id
          && id > 0
          && disk.kind(directoryOf(instance).resolve(name)) == Disk.Kind.DIRECTORY) {
        ids.add((int) id);
      }
    }
    return ids;
  }

  /**
   * Reads the manifest of a checkpoint.
   *
   * @throws DamagedException if the manifest is missing or damaged
   */
  public CheckpointManifest manifest(long instance) throws IOException {
    synchronized (replacementLock) {
      return readManifest(instance);
    }
  }

  private CheckpointManifest readManifest(long instance) throws IOException {
    Path file = directoryOf(instance).resolve(MANIFEST);
    byte[] bytes = disk.kind(file) == Disk.Kind.FILE ? DurableFiles.read(disk, file) : null;
    if (bytes == null) {
      throw new DamagedException(file + " does not exist");
    }
    CheckpointManifest read = CheckpointManifest.decode(bytes);
    if (read.instance() != instance || read.group() != group) {
      throw new DamagedException(
          file + " belongs to group " + read.group() + " and instance " + read.instance());
    }
    if (instance == newest() && measured.instance() != instance) {
      if (markers.isDamaged() && isEmptied(instance)) {
        measured = new CheckpointSize(instance, 0, 0, 0, false, 0);
      } else {
        measure(read, mutableBytes(directoryOf(instance), read));
      }
    }
    return read;
  }

  /** Synchronized, so that a slow reader does not replace the size of a newer checkpoint. */
  private synchronized void measure(CheckpointManifest manifest, long copiedBytes) {
    if (manifest.instance() != newest()) {
      return;
    }
    noteSize(manifest.instance(), manifest.totalBytes());
    measured =
        new CheckpointSize(
            manifest.instance(),
            manifest.totalBytes(),
            copiedBytes,
            manifest.files().stream().filter(FeedDirectory::hasEvents).mapToLong(Item::size).sum(),
            ImmutableFiles.areIn(manifest),
            manifest.checksum());
  }

  /** Returns the size of the files that are not known to be immutable. */
  long mutableBytes(Path checkpoint, CheckpointManifest manifest) throws IOException {
    try {
      return manifest.totalBytes()
          - ImmutableFiles.read(disk, checkpoint, manifest).values().stream()
              .mapToLong(entry -> entry.item().size())
              .sum();
    } catch (DamagedException damaged) {
      log.warn("Group {}: {}.", label(), damaged.getMessage());
      return manifest.totalBytes();
    }
  }

  /**
   * Returns the names of the immutable files of a checkpoint.
   *
   * @throws DamagedException if their list is missing or damaged
   */
  public Set<String> immutableNames(CheckpointManifest manifest) throws IOException {
    return immutableFiles(manifest).keySet();
  }

  /** Reads the list of the immutable files of a checkpoint; see {@link ImmutableFiles#read}. */
  Map<String, ImmutableFiles.Entry> immutableFiles(CheckpointManifest manifest) throws IOException {
    return ImmutableFiles.read(disk, directoryOf(manifest.instance()), manifest);
  }

  /**
   * Reads all files of a checkpoint, and compares them with its manifest.
   *
   * @throws DamagedException if a file is missing or damaged
   */
  public void verify(CheckpointManifest manifest) throws IOException {
    verify(manifest, item -> true);
  }

  public void verify(CheckpointManifest manifest, Predicate<Item> which) throws IOException {
    for (Item item : manifest.files()) {
      if (which.test(item)) {
        CheckpointFiles.verify(disk, directoryOf(manifest.instance()), item);
      }
    }
  }

  /** Opens a file of a checkpoint for reading. The caller must close it. */
  public Disk.DiskFile open(long instance, Item item) throws IOException {
    if (!CheckpointFiles.isRegularFile(disk, directoryOf(instance), item.name())) {
      throw new DamagedException(
          "The file " + item.name() + " of a checkpoint does not exist, or is not a regular file");
    }
    return disk.open(directoryOf(instance).resolve(item.name()));
  }

  /**
   * Copies a file of a checkpoint.
   *
   * @throws DamagedException if the file is missing or damaged
   */
  public void copy(long instance, Item item, Disk toDisk, Path to) throws IOException {
    toDisk.createDirectories(DurableFiles.parent(to));
    Item copied;
    try (Disk.DiskFile from = open(instance, item);
        Disk.DiskFile copy = toDisk.open(to)) {
      copied = CheckpointFiles.copy(from, copy, item.name());
    }
    if (!copied.equals(item)) {
      throw new DamagedException(
          "The file " + directoryOf(instance).resolve(item.name()) + " is damaged");
    }
  }

  /**
   * Creates an empty directory for a new checkpoint, with a directory for each machine. Call {@link
   * #seal(long, byte[])} or {@link #abandon} afterwards.
   */
  public Path begin(long instance, List<Integer> machines) throws IOException {
    Path taking = takingDirectory(instance);
    discard(taking);
    DurableFiles.createDirectories(disk, taking);
    for (int machine : machines) {
      disk.createDirectories(machineDirectory(taking, machine));
    }
    return taking;
  }

  /** Completes a new checkpoint in which no machine has declared immutable files. */
  public CheckpointManifest seal(long instance, byte[] state) throws IOException {
    return seal(instance, state, name -> false);
  }

  /**
   * Completes a new checkpoint: syncs its files, writes the manifest, and renames the directory.
   *
   * @param state the encoded state of the built-in machines at the instance
   */
  public CheckpointManifest seal(long instance, byte[] state, DeclaredFiles declared)
      throws IOException {
    return seal(instance, state, declared, each -> false);
  }

  /**
   * Like {@link #seal(long, byte[], DeclaredFiles)}, for an instance that may have a checkpoint.
   *
   * @param mayReplace returns whether the new checkpoint takes the place of the existing one. A
   *     reader that makes it return false then reads the {@link #manifest}, and so waits for a
   *     replacement that has begun.
   */
  public CheckpointManifest seal(
      long instance, byte[] state, DeclaredFiles declared, LongPredicate mayReplace)
      throws IOException {
    Path taking = takingDirectory(instance);
    NewFiles written = new NewFiles(this, declared);
    List<Item> files = written.sync(taking);
    CheckpointManifest manifest;
    try {
      manifest = new CheckpointManifest(group, instance, state, files);
    } catch (IllegalArgumentException invalid) {
      throw new IOException(
          "A machine has written files that a checkpoint cannot contain: " + invalid.getMessage(),
          invalid);
    }
    byte[] bytes = manifest.encode();
    if (bytes.length > CheckpointManifest.MAX_BYTES) {
      throw new IOException(
          "The manifest of the checkpoint has "
              + bytes.length
              + " bytes, but at most "
              + CheckpointManifest.MAX_BYTES
              + " are allowed");
    }
    DurableFiles.write(disk, taking.resolve(MANIFEST), bytes);
    seal(taking, manifest, written.copiedBytes(), mayReplace);
    written(instance);
    return manifest;
  }

  /**
   * Renames a directory, whose files and manifest are synced, to its final name.
   *
   * @param copiedBytes see {@link #copiedBytes}
   */
  void seal(Path staged, CheckpointManifest manifest, long copiedBytes, LongPredicate mayReplace)
      throws IOException {
    syncPath();
    long instance = manifest.instance();
    if (instances.contains(instance)) {
      if (replace(instance, staged, mayReplace)) {
        measure(manifest, copiedBytes);
        removeCopyIf(copied -> copied == instance);
        discard(directory().resolve(REPLACED + instance));
      } else {
        discard(staged);
      }
      return;
    }
    disk.rename(staged, directoryOf(instance));
    disk.syncDirectory(directory());
    add(instance);
    measure(manifest, copiedBytes);
  }

  /** Renames the directory of a new checkpoint, whose copy is durable. */
  void sealCopied(CheckpointManifest manifest) throws IOException {
    long instance = manifest.instance();
    if (instance <= newest() || copies.instanceOf(group) != instance) {
      removeCopyIf(copied -> copied == instance);
      throw new IOException("the group has received another checkpoint in the meantime");
    }
    disk.rename(takingDirectory(instance), sealedDirectory(instance));
    add(instance);
    written(instance);
    measure(manifest, manifest.totalBytes());
  }

  /** Keeps a start from restoring a checkpoint that was deleted or replaced. */
  private void removeCopyIf(LongPredicate isGone) throws IOException {
    long copied = copies.instanceOf(group);
    if (copied > 0 && isGone.test(copied)) {
      copies.remove(group);
    } else {
      copies.forgetFailed();
    }
  }

  /**
   * Turns a checkpoint into a later one that has the same files, and a further one. A crash can
   * leave neither of them, so this is only for a backup that is being written.
   *
   * @param base the instance of the checkpoint; 0 for one without files
   * @param file a synced file on the same volume, which is moved
   */
  public void extend(long base, Path file, String name, CheckpointManifest manifest)
      throws IOException {
    Path taking = takingDirectory(manifest.instance());
    if (base == 0) {
      DurableFiles.createDirectories(disk, taking);
    } else {
      disk.rename(directoryOf(base), taking);
      remove(base);
    }
    disk.rename(file, taking.resolve(name));
    DurableFiles.write(disk, taking.resolve(MANIFEST), manifest.encode());
    seal(taking, manifest, 0, each -> false);
  }

  /**
   * Makes the directory of the group durable before the log relies on a checkpoint in it. A {@link
   * KeptFeed} or a killed process may have created it without a sync.
   */
  void syncPath() throws IOException {
    if (!isPathDurable) {
      Path groups = DurableFiles.parent(directory());
      disk.syncDirectory(groups);
      disk.syncDirectory(DurableFiles.parent(groups));
      isPathDurable = true;
    }
  }

  /** After a crash at any step, the instance has the old checkpoint or the new one. Rule C3. */
  private boolean replace(long instance, Path staged, LongPredicate mayReplace) throws IOException {
    Path sealed = sealedDirectory(instance);
    Path old = directory().resolve(REPLACED + instance);
    synchronized (replacementLock) {
      if (!mayReplace.test(instance)) {
        return false;
      }
      replacements++;
      undoReplacement();
      discard(old);
      disk.rename(sealed, old);
      displaced = instance;
      disk.syncDirectory(directory());
      disk.rename(staged, sealed);
      displaced = 0;
      disk.syncDirectory(directory());
      return true;
    }
  }

  /**
   * Returns how often a checkpoint was replaced by another one of its instance. A manifest that was
   * read at a lower count may be outdated. Waits for a replacement in progress.
   */
  public int replacements() {
    synchronized (replacementLock) {
      return replacements;
    }
  }

  /**
   * Returns the size of the files that the newest checkpoint has linked, and that the machines have
   * deleted since. A new checkpoint frees this space. Files that an older checkpoint shares do not
   * count.
   */
  public long obsoleteBytes() throws IOException {
    CheckpointManifest manifest = manifest(newest());
    long own = manifest.totalBytes();
    for (ImmutableFiles.Entry entry : immutableFiles(manifest).values()) {
      Path file = directoryOf(manifest.instance()).resolve(entry.item().name());
      own -= disk.hasOtherNames(file) ? entry.item().size() : 0;
    }
    return Math.max(0, own - copiedBytes());
  }

  /** Creates an empty directory for the files of a machine that tries a checkpoint. */
  public Path newTrialDirectory() throws IOException {
    deleteTrialDirectory();
    Path trial = directory().resolve(TRIAL);
    disk.createDirectories(trial);
    return trial;
  }

  public void deleteTrialDirectory() throws IOException {
    discard(directory().resolve(TRIAL));
  }

  /** Deletes the directory of a new checkpoint that will not be completed. */
  public void abandon(long instance) {
    try {
      discard(takingDirectory(instance));
    } catch (IOException failed) {
      log.warn(
          "Group {}: cannot delete an incomplete checkpoint. The next start deletes it.",
          label(),
          failed);
    }
  }

  void discard(Path staged) throws IOException {
    if (disk.kind(staged) != Disk.Kind.NOTHING) {
      DurableFiles.deleteTree(disk, staged);
    }
  }

  /** Deletes all checkpoints except the newest ones and those in use. */
  public void keep(int count, LongPredicate inUse) throws IOException {
    if (count > 0 && markers.unreadable().exists()) {
      return; // An older checkpoint replaces the newer ones. Rule C27.
    }
    int kept = 0;
    for (long instance : instances()) {
      if (kept < count || inUse.test(instance) || (count > 0 && instance == beforeReceived)) {
        kept++;
      } else {
        delete(instance);
      }
    }
    // A failed deletion or rename leaves a copy without a directory.
    removeCopyIf(copied -> !instances.contains(copied) && (count == 0 || copied < newest()));
  }

  /**
   * Deletes a checkpoint. Renames it first, so that a partly deleted one does not count as a
   * checkpoint.
   */
  public void delete(long instance) throws IOException {
    Path going = directory().resolve(DELETED + instance);
    discard(going);
    remove(instance);
    disk.rename(directoryOf(instance), going);
    if (displaced == instance) {
      displaced = 0;
    }
    if (copies.instanceOf(group) <= instance) { // See SmallCheckpoints.restore.
      disk.syncDirectory(directory());
    }
    DurableFiles.deleteTree(disk, going);
    removeCopyIf(copied -> copied == instance);
  }

  /**
   * Deletes all checkpoints, except for the manifest of the newest one. The replica needs its
   * built-in state to vote. They must be {@linkplain GroupMarkers#noteDamage marked}. Rule H5.
   */
  public void deleteState() throws IOException {
    Invariant.check(markers.isDamaged(), "The files of checkpoints are deleted without a mark");
    markers.noteUnreadable(UnreadableCheckpoints.NONE);
    suspect.delete();
    beforeReceived = 0;
    keep(1, instance -> false);
    long newest = newest();
    if (newest > 0) {
      DurableFiles.write(disk, directoryOf(newest).resolve(EMPTIED), new byte[0]);
      measured = new CheckpointSize(newest, 0, 0, 0, false, 0);
      deleteFilesOf(newest);
    }
  }

  private boolean isEmptied(long instance) throws IOException {
    return disk.exists(directoryOf(instance).resolve(EMPTIED));
  }

  private void deleteFilesOf(long instance) throws IOException {
    for (String name : disk.list(directoryOf(instance))) {
      if (!name.equals(MANIFEST) && !name.equals(EMPTIED)) {
        discard(directoryOf(instance).resolve(name));
      }
    }
  }

  public GroupMarkers markers() {
    return markers;
  }

  /** Returns the way to take a checkpoint that shares its syncs with other groups. */
  public SmallCheckpoints small() {
    return new SmallCheckpoints(this, copies, disk);
  }

  /** Returns the state that the last repair has replaced. */
  public SuspectState suspect() {
    return suspect;
  }

  /** Returns whether the group has a directory or a copy, which {@link #deleteAll} removes. */
  public boolean hasFiles() throws IOException {
    return disk.exists(directory()) || copies.instanceOf(group) > 0;
  }

  /** Deletes all files of the group. */
  public synchronized void deleteAll() throws IOException {
    instances.forEach(this::remove);

    isPathDurable = false;
    markers.deleted();
    suspect.setExists(false);
    if (disk.kind(directory()) != Disk.Kind.NOTHING) {
      DurableFiles.deleteTree(disk, directory());
      disk.syncDirectory(DurableFiles.parent(directory()));
    }
    copies.remove(group);
  }
}
