package io.github.skywalker.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * One of the groups of {@link Shards}. The methods depend only on their arguments, so a state
 * machine can use them to send a message to a key:
 *
 * <pre>{@code
 * execution.effects().send(Shard.of("accounts", 64, "tenant-7").group(), command);
 * }</pre>
 *
 * <p>The name of the group contains the number of shards. With a wrong number, a message or a
 * proposal finds no group, and so never reaches a wrong shard.
 *
 * @param name the name of all shards; see {@link #checkName}
 * @param index 0 to {@code count - 1}
 * @param count the number of shards: 1 to {@link #MAX_COUNT}
 */
public record Shard(String name, int index, int count) {
  /** The most shards with one name. */
  public static final int MAX_COUNT = 1024;

  /** The most characters in the name of shards. The names of their groups are longer. */
  public static final int MAX_NAME_CHARACTERS = 180;

  private static final String SEPARATOR = "/shard-";
  private static final String OF = "-of-";

  /**
   * Checks the components.
   *
   * @throws IllegalArgumentException if one of them is invalid
   */
  public Shard {
    checkName(name);
    checkCount(count);
    Checks.between("The index of a shard", index, 0, count - 1);
  }

  /** Returns the shard of a key, which is the shard of its UTF-8 bytes. */
  public static Shard of(String name, int count, String key) {
    return of(name, count, key.getBytes(UTF_8));
  }

  /** Returns the shard of a key; see {@link #indexOf}. */
  public static Shard of(String name, int count, byte[] key) {
    return new Shard(name, indexOf(key, count), count);
  }

  /**
   * Returns the index of the shard of a key. It is the key's MurmurHash3 (x86, 32 bits, seed 0) as
   * an unsigned number, modulo the number of shards. No version changes this function.
   *
   * @throws IllegalArgumentException if the count is not between 1 and {@link #MAX_COUNT}
   */
  public static int indexOf(byte[] key, int count) {
    checkCount(count);
    return Integer.remainderUnsigned(hashOf(key), count);
  }

  /** Returns the hash that {@link #indexOf} uses. */
  public static int hashOf(byte[] key) {
    return Murmur3.hash(key);
  }

  /**
   * Returns the two shards that replace this one in a {@linkplain Catalog#splitShards split}. The
   * first one keeps the index.
   *
   * @throws IllegalArgumentException if their number would exceed {@link #MAX_COUNT}
   */
  public List<Shard> children() {
    return List.of(new Shard(name, index, 2 * count), new Shard(name, index + count, 2 * count));
  }

  /**
   * Returns the one of the {@link #children} that gets the keys with a {@linkplain #hashOf hash}.
   */
  public Shard childOf(int hash) {
    return new Shard(name, index + (isOfSecondChild(hash, count) ? count : 0), 2 * count);
  }

  /** Returns whether two numbers of shards are equal, or splits lead from one to the other. */
  public static boolean areRelated(int count, int other) {
    return count >> Integer.numberOfTrailingZeros(count)
        == other >> Integer.numberOfTrailingZeros(other);
  }

  private static boolean isOfSecondChild(int hash, int count) {
    return Integer.remainderUnsigned(hash, 2 * count) >= count;
  }

  /**
   * Returns whether this shard keeps the data of a key that it has got from its ancestors. Exactly
   * one descendant keeps each key, also one that was stored in the wrong shard.
   *
   * @param firstCount the number of shards before their first split
   */
  public boolean inherits(byte[] key, int firstCount) {
    return indexOf(key, count) / firstCount == index / firstCount;
  }

  /** Returns the shard that a group is; empty for any other group. */
  public static Optional<Shard> ofGroup(String group) {
    int endOfName = group.indexOf(SEPARATOR);
    int endOfIndex = group.lastIndexOf(OF);
    if (endOfName < 0 || endOfIndex < endOfName + SEPARATOR.length()) {
      return Optional.empty();
    }
    try {
      Shard shard =
          new Shard(
              group.substring(0, endOfName),
              Integer.parseInt(group, endOfName + SEPARATOR.length(), endOfIndex, 10),
              Integer.parseInt(group, endOfIndex + OF.length(), group.length(), 10));
      // A number has only one spelling.
      return shard.group().equals(group) ? Optional.of(shard) : Optional.empty();
    } catch (IllegalArgumentException impossibleShard) {
      return Optional.empty();
    }
  }

  /** Returns the name of the shard's group, such as {@code accounts/shard-7-of-64}. */
  public String group() {
    return name + SEPARATOR + index + OF + count;
  }

  /** Returns the names of the groups of all shards with this name and count, by their indexes. */
  public List<String> allGroups() {
    return IntStream.range(0, count)
        .mapToObj(each -> new Shard(name, each, count).group())
        .toList();
  }

  /**
   * Checks the name of shards. It follows {@link Catalog#checkName}, has at most {@link
   * #MAX_NAME_CHARACTERS}, and does not contain {@code /shard-}.
   *
   * @return the name
   * @throws IllegalArgumentException if it is invalid
   */
  public static String checkName(String name) {
    Checks.between("The length of the name of shards", name.length(), 1, MAX_NAME_CHARACTERS);
    Checks.that(
        !name.contains(SEPARATOR),
        "The name of shards must not contain \"" + SEPARATOR + "\", which marks a single shard");
    return Catalog.checkName("the name of shards", name);
  }

  private static void checkCount(int count) {
    Checks.between("The number of shards", count, 1, MAX_COUNT);
  }
}
