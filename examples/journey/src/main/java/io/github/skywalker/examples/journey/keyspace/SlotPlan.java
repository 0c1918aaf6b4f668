package io.github.skywalker.examples.journey.keyspace;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The groups that a managed cluster should have, and the slots that each should own. Groups are
 * numbered from 0. Group 0 always exists, and decides on each new plan.
 *
 * @param number rises by one with each resharding
 * @param groups the number of groups that own slots when the plan is done
 * @param replicas the number of replicas of each group
 * @param births for each group, the number of the plan that has created it. Until the plan is done,
 *     the list includes the groups that give up all their slots.
 * @param ranges all slots, in ascending order
 * @param isDone whether all slots have moved. Only group 0 keeps this up to date.
 */
public record SlotPlan(
    int number,
    int groups,
    int replicas,
    List<Integer> births,
    List<Range> ranges,
    boolean isDone) {

  /** The most groups of a managed cluster. */
  public static final int MAX_GROUPS = 256;

  /** The name of group 0 in the catalog. */
  public static final String FIRST_NAME = "journey-0.0";

  private static final Pattern NAME = Pattern.compile("journey-\\d{1,9}\\.(\\d{1,9})");

  /** Consecutive slots of one group. */
  public record Range(int first, int last, int group) {}

  public SlotPlan {
    births = List.copyOf(births);
    ranges = List.copyOf(ranges);
  }

  /** Checks a number of groups. The message names the option of the command line. */
  public static void checkGroups(int groups) {
    if (groups < 1 || groups > MAX_GROUPS) {
      throw new IllegalArgumentException(
          "--groups must be between 1 and " + MAX_GROUPS + "; got " + groups);
    }
  }

  /** Returns the plan of a new cluster, in which group 0 has all slots. */
  public static SlotPlan first(int replicas) {
    return first(1, replicas);
  }

  /** Returns the plan of a new cluster, in which each group has its slots from its creation on. */
  public static SlotPlan first(int groups, int replicas) {
    List<Range> ranges =
        IntStream.range(0, groups)
            .mapToObj(each -> new Range(Slots.first(each, groups), Slots.last(each, groups), each))
            .toList();
    return new SlotPlan(0, groups, replicas, Collections.nCopies(groups, 0), ranges, groups == 1);
  }

  /** Returns the plan that divides the slots evenly among some groups, and moves the fewest. */
  public SlotPlan next(int wanted) {
    int[] lacking = new int[Math.max(groups, wanted)];
    for (int group = 0; group < wanted; group++) {
      lacking[group] = Slots.last(group, wanted) - Slots.first(group, wanted) + 1;
    }
    int[] owners = new int[Slots.COUNT];
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      int owner = rangeOf(slot).group();
      owners[slot] = lacking[owner]-- > 0 ? owner : -1;
    }
    int taker = 0;
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      if (owners[slot] < 0) {
        while (lacking[taker] <= 0) {
          taker++;
        }
        owners[slot] = taker;
        lacking[taker]--;
      }
    }
    List<Integer> all = new ArrayList<>(births);
    while (all.size() < wanted) {
      all.add(number + 1);
    }
    return new SlotPlan(number + 1, wanted, replicas, all, rangesOf(owners), false);
  }

  /** Joins the consecutive slots that have the same owner. */
  public static List<Range> rangesOf(int[] owners) {
    List<Range> ranges = new ArrayList<>();
    int first = 0;
    for (int slot = 0; slot < owners.length; slot++) {
      if (slot + 1 == owners.length || owners[slot + 1] != owners[slot]) {
        ranges.add(new Range(first, slot, owners[slot]));
        first = slot + 1;
      }
    }
    return ranges;
  }

  /** Returns this plan after all slots have moved. */
  public SlotPlan done() {
    return new SlotPlan(number, groups, replicas, births.subList(0, groups), ranges, true);
  }

  public Range rangeOf(int slot) {
    int low = 0;
    int high = ranges.size() - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (ranges.get(middle).last() < slot) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return ranges.get(low);
  }

  /** Returns the slots that a group should own. */
  public BitSet slotsOf(int group) {
    BitSet slots = new BitSet();
    for (Range range : ranges) {
      if (range.group() == group) {
        slots.set(range.first(), range.last() + 1);
      }
    }
    return slots;
  }

  /**
   * Returns the names of the groups in the catalog. A name is never used again, so a server that
   * acts on an old plan cannot delete a later group.
   */
  public List<String> names() {
    return IntStream.range(0, births.size())
        .mapToObj(group -> "journey-" + group + "." + births.get(group))
        .toList();
  }

  /** Returns the name in the catalog of a group that the first plan has. */
  public static String firstName(int group) {
    return "journey-" + group + ".0";
  }

  /** Returns whether a group in the catalog was created by an earlier plan, and has ended. */
  public boolean hasEnded(String name) {
    Matcher parts = NAME.matcher(name);
    return parts.matches() && Integer.parseInt(parts.group(1)) <= number && !names().contains(name);
  }

  public void writeTo(ByteArrayDataOutput out) {
    out.writeInt(number);
    out.writeShort(groups);
    out.writeByte(replicas);
    out.writeShort(births.size());
    births.forEach(out::writeInt);
    out.writeShort(ranges.size());
    for (Range range : ranges) {
      out.writeShort(range.last());
      out.writeShort(range.group());
    }
    out.writeBoolean(isDone);
  }

  public static SlotPlan read(ByteArrayDataInput in) {
    int number = in.readInt();
    int groups = in.readShort();
    int replicas = in.readByte();
    List<Integer> births = new ArrayList<>();
    for (int left = in.readShort(); left > 0; left--) {
      births.add(in.readInt());
    }
    List<Range> ranges = new ArrayList<>();
    int first = 0;
    for (int left = in.readShort(); left > 0; left--) {
      Range range = new Range(first, in.readShort(), in.readShort());
      ranges.add(range);
      first = range.last() + 1;
    }
    return new SlotPlan(number, groups, replicas, births, ranges, in.readBoolean());
  }
}
