package io.github.skywalker.examples.journey.rdb;

import static io.github.skywalker.examples.journey.rdb.RdbException.require;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the keys of an RDB file, and can return to an earlier place. Not thread-safe. */
public final class RdbFile implements Closeable {

  static final int HEADER_BYTES = 9;
  private static final Pattern HEADER = Pattern.compile("REDIS(\\d{4})|VALKEY(\\d{3})");
  private static final int FIRST_VERSION_WITH_CHECKSUM = 5;

  /** A place between two keys, with the database that is selected there. */
  public record Mark(long offset, int database) {}

  /**
   * A key whose value can be read.
   *
   * @param expiry in milliseconds since 1970; {@link Keyspace#NEVER} if the key does not expire
   * @param type the code of the value's encoding
   * @param offset the place of the value in the file
   */
  public record Key(int database, byte[] name, long expiry, int type, long offset) {

    public boolean isStream() {
      return ValueReader.isStream(type);
    }
  }

  private final RandomAccessFile file;
  private final int version;

  /** The offset of the checksum, or the length of a file that has none. */
  private final long end;

  private final Unsupported unsupported = new Unsupported();
  private RdbInput in;
  private int database;
  private int libraries;

  /** Keeps the first reason why journey cannot store the present key. */
  private static final class Unsupported implements RdbInput.Listener {
    @Nullable String content;

    @Override
    public void expands(long bytes) {}

    @Override
    public void unsupported(String found) {
      content = content == null ? found : content;
    }
  }

  private RdbFile(RandomAccessFile file) throws IOException {
    this.file = file;
    this.version = readVersion(file);
    this.end = file.length() - (version < FIRST_VERSION_WITH_CHECKSUM ? 0 : Long.BYTES);
    require(end > HEADER_BYTES, "it is incomplete");
    this.in = new RdbInput(file::readFully, end - HEADER_BYTES, unsupported);
  }

  /**
   * Opens a file.
   *
   * @throws RdbException if it is no RDB file, or its version is unknown
   */
  public static RdbFile open(Path path) throws IOException {
    RandomAccessFile file = new RandomAccessFile(path.toFile(), "r");
    try {
      return new RdbFile(file);
    } catch (IOException failure) {
      file.close();
      throw failure;
    }
  }

  private static int readVersion(RandomAccessFile file) throws IOException {
    byte[] header = new byte[(int) Math.min(HEADER_BYTES, file.length())];
    file.readFully(header);
    Matcher found = HEADER.matcher(Bytes.text(header));
    require(found.matches(), "it is not an RDB file");
    int version = Integer.parseInt(found.group(found.group(1) == null ? 2 : 1));
    require(
        RdbCodes.isKnownVersion(version),
        "its RDB version "
            + version
            + " is too new; this version of journey reads the versions up to "
            + RdbCodes.NEWEST_REDIS_VERSION
            + " of Redis, and "
            + RdbCodes.VALKEY_VERSION
            + " of Valkey");
    return version;
  }

  /** Reads the whole file, and fails if its checksum is wrong. A checksum of 0 is not checked. */
  public void verifyChecksum() throws IOException {
    if (version < FIRST_VERSION_WITH_CHECKSUM) {
      return;
    }
    long position = position();
    file.seek(end);
    long stated = Long.reverseBytes(file.readLong());
    if (stated != 0) {
      Crc64 crc = new Crc64();
      byte[] buffer = new byte[64 << 10];
      file.seek(0);
      for (long done = 0; done < end; done += buffer.length) {
        int count = (int) Math.min(buffer.length, end - done);
        file.readFully(buffer, 0, count);
        crc.update(buffer, 0, count);
      }
      require(crc.value() == stated, "its checksum is wrong, so it is damaged or incomplete");
    }
    seek(position);
  }

  public long length() {
    return end;
  }

  public long position() {
    return end - in.remaining();
  }

  /** Returns the present place. The last key must have been read with its value. */
  public Mark mark() {
    return new Mark(position(), database);
  }

  public void reset(Mark mark) throws IOException {
    seek(mark.offset());
    database = mark.database();
  }

  private void seek(long offset) throws IOException {
    file.seek(offset);
    in = new RdbInput(file::readFully, end - offset, unsupported);
  }

  /** Returns the next key; null at the end. The value of the previous key must have been read. */
  public @Nullable Key next() throws IOException {
    long expiry = Keyspace.NEVER;
    while (true) {
      int code = in.unsignedByte();
      switch (code) {
        case RdbCodes.END -> {
          require(in.remaining() == 0, "there is more data after the end mark");
          return null;
        }
        case RdbCodes.DATABASE -> {
          long number = in.number();
          require(number >>> 31 == 0, "the number of a database is invalid");
          database = (int) number;
        }
        // An expiry time of 0 has passed too.
        case RdbCodes.EXPIRY_MILLIS -> expiry = Math.max(1, in.signed(Long.BYTES));
        case RdbCodes.EXPIRY_SECONDS -> expiry = Math.max(1, 1000 * in.signed(Integer.BYTES));
        case RdbCodes.FREQUENCY -> in.skip(1);
        case RdbCodes.IDLE_TIME -> skipParts(1, 0);
        case RdbCodes.DATABASE_SIZE -> skipParts(2, 0);
        case RdbCodes.SLOT_INFO -> skipParts(3, 0);
        case RdbCodes.PROPERTY -> skipParts(0, 2);
        case RdbCodes.FUNCTIONS -> {
          skipParts(0, 1);
          libraries++;
        }
        case RdbCodes.MODULE_DATA -> {
          skipParts(1, 0);
          ValueReader.skipModuleData(in);
        }
        default -> {
          require(code < 0xf0, "the record " + code + " is unknown to this version of journey");
          return key(code, expiry);
        }
      }
    }
  }

  private Key key(int type, long expiry) throws IOException {
    unsupported.content = null;
    byte[] name = in.string();
    if (name.length > DataLimits.KEY_BYTES || unsupported.content != null) {
      unsupported.content = "a key of more than " + DataLimits.KEY_BYTES + " bytes";
    }
    return new Key(database, name, expiry, type, position());
  }

  private void skipParts(int numbers, int strings) throws IOException {
    for (int i = 0; i < numbers; i++) {
      in.number();
    }
    for (int i = 0; i < strings; i++) {
      in.skipString();
    }
  }

  /** Passes the value of the last key to a sink. A value can be read several times. */
  public void read(Key key, ValueSink sink) throws IOException {
    if (position() != key.offset()) {
      seek(key.offset());
    }
    new ValueReader(in, version, sink).read(key.type());
  }

  /**
   * Moves behind the value of the last key, also after {@link #read} has failed.
   *
   * @throws RdbException if even the end of the value cannot be found
   */
  public void skip(Key key) throws IOException {
    if (position() != key.offset()) {
      seek(key.offset());
    }
    new ValueSkipper(in, version).skip(key.type());
  }

  /** Describes the content of the last key that journey cannot store; null if there is none. */
  public @Nullable String unsupported() {
    return unsupported.content;
  }

  /** Returns how many libraries of functions were passed. */
  public int libraries() {
    return libraries;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
