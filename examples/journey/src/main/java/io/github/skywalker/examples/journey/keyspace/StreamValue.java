package io.github.skywalker.examples.journey.keyspace;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A stream with its consumer groups. An entry of its tree has the ID, the number of words, their
 * encoded length, and each word after its length. Long words have a part of their own, under the
 * ID.
 *
 * <p>The portable records are the counters of the stream, then its entries, then its {@link
 * GroupRows}. Their positions are consecutive, so they are valid only until the stream changes.
 */
public final class StreamValue extends Container {
  private static final int ENTRY_OVERHEAD = 32;
  private static final int INLINE_BYTES = 512;

  /** A trim deletes the words of more long entries as one range. */
  private static final int SINGLE_DELETIONS = 1000;

  private static final int COUNTER_BYTES = 2 * StreamId.BYTES + 2 * Long.BYTES;

  private static final int WORD_COUNT = StreamId.BYTES;
  private static final int LENGTH = WORD_COUNT + Integer.BYTES;
  private static final int WORDS = LENGTH + Integer.BYTES;

  /** The first byte of a portable record. */
  private static final byte COUNTERS_RECORD = 0;

  private static final byte ENTRY_RECORD = 1;
  private static final byte GROUP_RECORD = 2;

  /** An entry. Its words are its fields and their values, alternately. */
  public final class Entry {
    private final byte[] stored;

    private Entry(byte[] stored) {
      this.stored = stored;
    }

    public StreamId id() {
      return StreamId.at(stored, 0);
    }

    public int wordCount() {
      return Bytes.getInt(stored, WORD_COUNT);
    }

    /** Returns the total length of the words, with four more bytes for each. */
    public int length() {
      return Bytes.getInt(stored, LENGTH);
    }

    /** Reads the words. That is possible only until the entry is removed. */
    public void forEachWord(Consumer<byte[]> action) {
      ByteBuffer from = ByteBuffer.wrap(encodedWords());
      while (from.hasRemaining()) {
        byte[] word = new byte[from.getInt()];
        from.get(word);
        action.accept(word);
      }
    }

    private byte[] encodedWords() {
      return length() <= INLINE_BYTES
          ? Arrays.copyOfRange(stored, WORDS, stored.length)
          : parts.get(wordsKey(stored), length());
    }
  }

  private final Tree entries;
  private final GroupRows rows;
  private StreamId lastId = StreamId.ZERO;
  private StreamId maxDeletedId = StreamId.ZERO;
  private long entriesAdded;

  StreamValue(Parts parts) {
    super(parts);
    this.entries = new Tree(this, StreamId.BYTES, new Page(0));
    this.rows = new GroupRows(this, new Page(0), new Page(0));
  }

  /** Decodes the result of {@link #encodeContent}. */
  StreamValue(Parts parts, ByteBuffer content) {
    super(parts);
    this.entries = new Tree(this, StreamId.BYTES, Page.decode(content));
    this.rows = new GroupRows(this, Page.decode(content), Page.decode(content));
    readCounters(content);
  }

  @Override
  public ValueType type() {
    return ValueType.STREAM;
  }

  /** Returns the number of portable records. It is never 0, so an empty stream keeps its key. */
  @Override
  public int size() {
    return 1 + entries.size() + rows.size();
  }

  /** Returns the number of entries. */
  public int length() {
    return entries.size();
  }

  public Entry entry(int rank) {
    return new Entry(entries.get(rank));
  }

  public @Nullable Entry find(StreamId id) {
    int rank = countBefore(id);
    Entry entry = rank < length() ? entry(rank) : null;
    return entry != null && entry.id().equals(id) ? entry : null;
  }

  /** Counts the entries with a lower ID. */
  public int countBefore(StreamId id) {
    return entries.countWhile((data, offset) -> id.isAfter(StreamId.at(data, offset)));
  }

  /** Counts the entries with this or a lower ID. */
  public int countUpTo(StreamId id) {
    return id.equals(StreamId.MAX) ? length() : countBefore(id.next());
  }

  /** Returns the ID of the first entry; zero if there is none. */
  public StreamId firstId() {
    return length() == 0 ? StreamId.ZERO : entry(0).id();
  }

  /** Returns the ID that new entries must exceed. */
  public StreamId lastId() {
    return lastId;
  }

  /** Returns the highest ID that XDEL has removed, or zero. */
  public StreamId maxDeletedId() {
    return maxDeletedId;
  }

  /** Returns the number of entries that were ever added. */
  public long entriesAdded() {
    return entriesAdded;
  }

  /** Sets the counters. No entry may be after {@code last}. */
  public void setCounters(StreamId last, StreamId maxDeleted, long added) {
    lastId = last;
    maxDeletedId = maxDeleted;
    entriesAdded = added;
  }

  /** Returns the {@link Entry#length} of an entry with these words. */
  public static long lengthOf(List<byte[]> words) {
    long length = 0;
    for (byte[] word : words) {
      length += Integer.BYTES + word.length;
    }
    return length;
  }

  /** Adds an entry, whose ID must be after {@link #lastId}. */
  public void append(StreamId id, List<byte[]> words) {
    int length = Math.toIntExact(lengthOf(words));
    ByteBuffer encoded = ByteBuffer.allocate(length);
    words.forEach(word -> encoded.putInt(word.length).put(word));
    ByteBuffer head = id.writeTo(ByteBuffer.allocate(WORDS)).putInt(words.size()).putInt(length);
    append(head.array(), encoded.array());
    lastId = id;
    entriesAdded++;
  }

  private void append(byte[] head, byte[] words) {
    byte[] stored = head;
    if (words.length <= INLINE_BYTES) {
      stored = ByteBuffer.allocate(WORDS + words.length).put(head).put(words).array();
    } else {
      parts.put(wordsKey(head), words);
    }
    entries.insert(length(), stored);
    grow((long) ENTRY_OVERHEAD + words.length);
  }

  /**
   * Removes an entry, and remembers the gap in {@link #maxDeletedId}. Returns whether it existed.
   */
  public boolean delete(StreamId id) {
    if (find(id) == null) {
      return false;
    }
    removeAt(countBefore(id));
    maxDeletedId = id.isAfter(maxDeletedId) ? id : maxDeletedId;
    return true;
  }

  /** Removes the oldest entries. */
  public void trim(int count) {
    int longEntries = 0;
    for (int rank = 0; rank < count; rank++) {
      Entry entry = entry(rank);
      grow((long) -ENTRY_OVERHEAD - entry.length());
      if (entry.length() > INLINE_BYTES && ++longEntries <= SINGLE_DELETIONS) {
        parts.delete(wordsKey(entry.stored));
      }
    }
    if (longEntries > SINGLE_DELETIONS) {
      parts.deleteValues(wordsKey(entries.get(0)), Layout.after(wordsKey(entries.get(count - 1))));
    }
    entries.remove(0, count);
  }

  private void removeAt(int rank) {
    Entry entry = entry(rank);
    if (entry.length() > INLINE_BYTES) {
      parts.delete(wordsKey(entry.stored));
    }
    entries.remove(rank);
    grow((long) -ENTRY_OVERHEAD - entry.length());
  }

  private byte[] wordsKey(byte[] entry) {
    return partKey(Layout.VALUE, Arrays.copyOf(entry, StreamId.BYTES));
  }

  /** Returns the groups in the order of their names. The view is valid until the next change. */
  public List<ConsumerGroup> groups() {
    return rows.children(GroupRows.STREAM, number -> new ConsumerGroup(rows, number));
  }

  public @Nullable ConsumerGroup group(byte[] name) {
    long number = rows.numberOf(GroupRows.STREAM, name);
    return number == 0 ? null : new ConsumerGroup(rows, number);
  }

  /** Adds a group, whose name must be new. */
  public ConsumerGroup addGroup(byte[] name, StreamId lastDelivered, long entriesRead) {
    return new ConsumerGroup(rows, rows.add(GroupRows.STREAM, name, lastDelivered, entriesRead));
  }

  private ByteBuffer writeCounters(ByteBuffer to) {
    return maxDeletedId.writeTo(lastId.writeTo(to)).putLong(entriesAdded).putLong(rows.lastNumber);
  }

  private void readCounters(ByteBuffer from) {
    setCounters(StreamId.read(from), StreamId.read(from), from.getLong());
    rows.lastNumber = from.getLong();
  }

  /** Copies the pages as they are, which is many times faster than adding each element. */
  @Override
  Container copy() {
    ByteBuffer content = ByteBuffer.allocate(contentBytes());
    encodeContent(content);
    StreamValue copy = new StreamValue(parts, content.flip());
    copyPartsTo(copy);
    return copy;
  }

  @Override
  long endPosition() {
    return size();
  }

  @Override
  int contentBytes() {
    return entries.root().encodedBytes() + rows.encodedBytes() + COUNTER_BYTES;
  }

  @Override
  void encodeContent(ByteBuffer to) {
    writeCounters(rows.encode(entries.root().encode(to)));
  }

  @Override
  int heapBytes() {
    return entries.heapBytes() + rows.heapBytes() + 4 * COUNTER_BYTES;
  }

  @Override
  boolean visit(long from, ElementVisitor visitor) {
    for (long position = from; position < size(); position++) {
      if (!visitor.visit(position, recordAt((int) position))) {
        return false;
      }
    }
    return true;
  }

  private byte[] recordAt(int position) {
    if (position == 0) {
      return writeCounters(ByteBuffer.allocate(1 + COUNTER_BYTES).put(COUNTERS_RECORD)).array();
    }
    if (position > length()) {
      return Layout.named(GROUP_RECORD, rows.export(position - 1 - length()));
    }
    Entry entry = entry(position - 1);
    byte[] words = entry.encodedWords();
    return ByteBuffer.allocate(1 + WORDS + words.length)
        .put(ENTRY_RECORD)
        .put(entry.stored, 0, WORDS)
        .put(words)
        .array();
  }

  @Override
  void load(long position, byte[] record) {
    switch (record[0]) {
      case COUNTERS_RECORD -> readCounters(ByteBuffer.wrap(record).position(1));
      case ENTRY_RECORD ->
          append(
              Arrays.copyOfRange(record, 1, 1 + WORDS),
              Arrays.copyOfRange(record, 1 + WORDS, record.length));
      default -> rows.load(Arrays.copyOfRange(record, 1, record.length));
    }
  }
}
