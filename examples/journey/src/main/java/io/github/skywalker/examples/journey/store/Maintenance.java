package io.github.skywalker.examples.journey.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ObjectArrays;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.keyspace.Eviction;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.Migration;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.util.Arrays;
import java.util.List;

/**
 * The proposals for background work: upgrade, resharding, expiry, eviction and notes. Their output
 * is the {@link Keyspace.Summary} after the execution.
 */
public final class Maintenance {

  static final byte CONVERT = 16;
  static final byte BEGIN_MOVE_IF_EMPTY = 17;
  static final byte BEGIN_MOVE = 18;
  static final byte RECEIVE = 19;
  static final byte RELEASE = 20;
  static final byte END_MOVE = 21;
  static final byte EXPIRE = 22;
  static final byte NOTE = 23;
  static final byte EXPIRE_IN_DATABASE = 40;
  static final byte EVICT = 41;

  private static final int NOTE_CHARACTERS = 4096;

  private Maintenance() {}

  /** Returns the proposal that takes a group to slots at once. All groups must be empty. */
  public static byte[] found() {
    return new Proposal().step(CONVERT).step(BEGIN_MOVE_IF_EMPTY).step(END_MOVE).encode();
  }

  /** Returns the proposal that stores a short text in {@link Database#notes}. */
  public static byte[] note(String name, String value) {
    if (name.length() + value.length() > NOTE_CHARACTERS) {
      throw new IllegalArgumentException("A note has at most " + NOTE_CHARACTERS + " characters");
    }
    return of(NOTE, name.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  /** Returns the proposal that removes those of some keys that have expired. */
  static byte[] expire(int database, List<byte[]> keys) {
    byte[][] words = keys.toArray(byte[][]::new);
    return database == 0
        ? of(EXPIRE, words)
        : of(EXPIRE_IN_DATABASE, ObjectArrays.concat(new byte[] {(byte) database}, words));
  }

  static byte[] of(byte kind, byte[]... words) {
    return new Proposal().step(kind, words).encode();
  }

  static boolean includes(byte kind) {
    return kind < Proposal.RESP2_COMMAND || kind > Proposal.CLUSTER_CONNECTION;
  }

  static void execute(Proposal.Step step, Keyspace keys) {
    Migration migration = new Migration(keys);
    byte[][] words = step.words();
    switch (step.kind()) {
      case CONVERT -> migration.convert();
      case BEGIN_MOVE_IF_EMPTY -> {
        if (keys.summary().keys() == 0) {
          migration.beginMove();
        }
      }
      case BEGIN_MOVE -> migration.beginMove();
      case RECEIVE -> migration.receive(new Row(words[0], words[1]));
      case RELEASE -> migration.release(words[0]);
      case END_MOVE -> migration.endMove();
      case EXPIRE -> {
        if (keys.distribution() != Distribution.MOVING) {
          Arrays.stream(words).forEach(keys::removeIfExpired);
        }
      }
      case EXPIRE_IN_DATABASE -> {
        keys.select(words[0][0]);
        Arrays.stream(words).skip(1).forEach(keys::removeIfExpired);
      }
      case EVICT -> new Eviction(keys).makeRoom();
      case NOTE -> keys.note(new String(words[0], UTF_8), new String(words[1], UTF_8));
      default -> throw Interpreter.unknown("kind " + step.kind());
    }
    keys.endCommand();
  }
}
