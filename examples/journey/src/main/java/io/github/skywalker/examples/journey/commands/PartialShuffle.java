package io.github.skywalker.examples.journey.commands;

import java.util.Random;

/**
 * The first steps of a Fisher-Yates shuffle. It stores only the exchanged numbers, in a hash table
 * of primitives, because it can have millions of steps.
 */
final class PartialShuffle {
  /** A place plus 1, or 0 in a free cell. */
  private final int[] places;

  private final int[] numbers;

  private PartialShuffle(int steps) {
    this.places = new int[steps + steps / 4 + 1];
    this.numbers = new int[places.length];
  }

  /** Returns {@code count} distinct random numbers below {@code size}. */
  static int[] first(int count, int size, Random random) {
    PartialShuffle shuffle = new PartialShuffle(count);
    int[] drawn = new int[count];
    for (int i = 0; i < count; i++) {
      int place = i + random.nextInt(size - i);
      drawn[i] = shuffle.get(place);
      shuffle.put(place, shuffle.get(i));
    }
    return drawn;
  }

  private int get(int place) {
    int cell = cellOf(place);
    return places[cell] == 0 ? place : numbers[cell];
  }

  private void put(int place, int number) {
    int cell = cellOf(place);
    places[cell] = place + 1;
    numbers[cell] = number;
  }

  private int cellOf(int place) {
    int cell = (int) (((place * 0x9e3779b97f4a7c15L) >>> 32) % places.length);
    while (places[cell] != 0 && places[cell] != place + 1) {
      cell = (cell + 1) % places.length;
    }
    return cell;
  }
}
