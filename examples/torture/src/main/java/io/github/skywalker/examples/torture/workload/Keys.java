package io.github.skywalker.examples.torture.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The keys that the clients use. After a while each key is replaced by a new one, so that no
 * history becomes too long to check. Half of the keys are changed only by appends. Thread: any.
 */
public final class Keys {

  private static final int KEYS_OF_A_GROUP = 4;
  private static final int USES = 200;
  private static final String LIST = "list-";

  /**
   * A key.
   *
   * @param name the name
   * @param group the group that holds the key
   * @param onlyAppends whether clients only append to it
   */
  public record Key(String name, int group, boolean onlyAppends) {}

  private final List<Key> current = new ArrayList<>();
  private final int[] uses;
  private final List<Key> all = new ArrayList<>();

  public Keys(int groups) {
    uses = new int[groups * KEYS_OF_A_GROUP];
    for (int place = 0; place < uses.length; place++) {
      current.add(null);
      replace(place, 0);
    }
  }

  private void replace(int place, int generation) {
    boolean onlyAppends = place % 2 == 1;
    Key key =
        new Key(
            (onlyAppends ? LIST : "register-") + place + "-" + generation,
            place / KEYS_OF_A_GROUP,
            onlyAppends);
    current.set(place, key);
    all.add(key);
  }

  /** Whether clients only read the key with this name, and append to it. */
  public static boolean getsOnlyAppends(String name) {
    return name.startsWith(LIST);
  }

  /** Returns a random key that is in use. */
  synchronized Key any(Random random) {
    int place = random.nextInt(uses.length);
    uses[place]++;
    if (uses[place] % USES == 0) {
      replace(place, uses[place] / USES);
    }
    return current.get(place);
  }

  /** Returns all keys that have been used so far. */
  public synchronized List<Key> all() {
    return List.copyOf(all);
  }
}
