package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.primitives.Longs;
import io.github.skywalker.machine.tables.TableHistory.Stage;
import io.github.skywalker.util.NotInlined;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Shows the entries of one table, set of timers or index as if all had its last {@link Form}.
 *
 * <p>New entries are stored in the <em>active</em> form, which is that of the group's version.
 * Earlier forms have entries until the {@link Conversion} has moved them. A key is in at most one
 * form. Thread: apply loop.
 */
@SuppressWarnings("ReferenceEquality") // Each form is one object.
final class Forms implements RowOrder {
  /** A stored entry with its form. */
  record Found(Form form, Entry entry) {}

  /** In the order of their versions. */
  final List<Form> all;

  final Form last;
  final Indexes indexes = new Indexes(this);

  /** The highest version that adds or converts the table, or removes one of its fields; else 0. */
  private final int lastChange;

  /** Counts the changes, so that an iterator can tell whether its page is current. */
  long changes;

  Forms(TableHistory<?, ?> history) {
    this(formsOf(history));
  }

  Forms(List<Form> forms) {
    this.all = List.copyOf(forms);
    this.last = forms.getLast();
    this.lastChange =
        Math.max(
            last.stage.since(),
            last.hasRows() ? last.values(0).lastRemovalUpTo(Integer.MAX_VALUE) : 0);
  }

  private static List<Form> formsOf(TableHistory<?, ?> history) {
    List<Stage> stages = history.stages;
    List<Form> forms = new ArrayList<>();
    for (int i = 0; i < stages.size(); i++) {
      int until = i + 1 < stages.size() ? stages.get(i + 1).since() : history.removedIn;
      forms.add(new Form(stages.get(i), i == 0 ? null : forms.getLast(), until));
    }
    return forms;
  }

  /** Returns the form of a version; null if the table is not added yet, or is removed. */
  @Nullable Form activeIn(int version) {
    Form form = last;
    while (form != null && form.stage.since() > version) {
      form = form.former;
    }
    return form == null || form.hasEndedIn(version) ? null : form;
  }

  boolean isLastActiveIn(int version) {
    return activeIn(version) == last;
  }

  /** Returns the forms that can have entries, the active one first. */
  private List<Form> live(Transaction transaction) {
    if (all.size() == 1) {
      last.keys.checkStored(transaction.stored);
      return activeIn(transaction.version) == null ? List.of() : all;
    }
    Conversion.Progress progress = transaction.progress();
    List<Form> live = new ArrayList<>(2);
    // After a start, a query can find a state on disk that is ahead of the group's version.
    Form form = activeIn(Math.max(transaction.version, progress.target()));
    for (; form != null && !form.hasEndedIn(progress.done()); form = form.former) {
      live.add(form);
    }
    return live;
  }

  /** A removed table is empty, and its keys need not begin with the key of the service. */
  KeyScope scopeOf(Transaction transaction) {
    return last.hasEndedIn(transaction.version) ? KeyScope.ALL : transaction.scope;
  }

  /** Returns the value of a key; null if it has none. */
  @NotInlined
  byte @Nullable [] get(Transaction transaction, byte[] key) {
    scopeOf(transaction).require(key);
    for (Form form : live(transaction)) {
      byte[] stored = form == last ? key : last.keyIn(form, key);
      byte[] value = stored == null ? null : transaction.store.get(stored);
      if (value != null) {
        return form == last ? value : last.valueFrom(form, value, transaction.version);
      }
    }
    return null;
  }

  /** Returns the stored entry of a key, even in a deleted range; null if it has none. */
  @Nullable Found findStored(Transaction transaction, byte[] key) {
    for (Form form : live(transaction)) {
      byte[] stored = form == last ? key : last.keyIn(form, key);
      byte[] value = stored == null ? null : transaction.stored.get(stored);
      if (stored != null && value != null) {
        return new Found(form, new Entry(stored, value));
      }
    }
    return null;
  }

  /** Returns whether no key of the service has an entry. */
  boolean isEmpty(Transaction transaction) {
    return all.stream()
        .map(form -> form.keys.prefix)
        .allMatch(prefix ->
            transaction
                .store
                .page(prefix, Layout.endOfPrefix(prefix), false, 1)
                .entries()
                .isEmpty());
  }

  @Override
  public byte[] keyOfRow(byte[] position) {
    return position;
  }

  @Override
  @NotInlined
  public Store.Page page(
      Transaction transaction, byte[] from, byte[] to, boolean isDescending, int limit) {
    scopeOf(transaction).requireRange(from, to);
    List<Form> live = live(transaction);
    return live.size() == 1 && live.getFirst() == last
        ? transaction.store.page(from, to, isDescending, limit)
        : new MergedPage(transaction, last, from, to, isDescending, limit).of(live);
  }

  /** Deletes the entry of a key, and returns whether it has existed. */
  @NotInlined
  boolean delete(Transaction transaction, byte[] key) {
    var _ = transaction.cause();
    scopeOf(transaction).require(key);
    changes++;
    return indexes.change(transaction, key, null, () -> deleteInAllForms(transaction, key));
  }

  private boolean deleteInAllForms(Transaction transaction, byte[] key) {
    boolean hasExisted = false;
    List<Form> live = live(transaction);
    for (Form form : live) {
      byte[] stored = form == last ? key : last.keyIn(form, key);
      if (stored != null && (form == live.getFirst() || transaction.stored.get(stored) != null)) {
        hasExisted |= set(transaction, stored, null);
      }
    }
    return hasExisted;
  }

  /** Deletes the entries from one key up to another, which is excluded. */
  void deleteRange(Transaction transaction, byte[] from, byte[] to) {
    var _ = transaction.cause();
    scopeOf(transaction).requireRange(from, to);
    if (!Layout.isBefore(from, to)) {
      return;
    }
    changes++;
    transaction.together(() -> {
      for (Form form : live(transaction)) {
        new RangeInForm(transaction, last, form, from, to)
            .forEachRun((start, end) -> Deletion.delete(transaction, this, form, start, end));
      }
      indexes.afterDeletionFrom(transaction, from);
    });
  }

  /** Removes a stored entry, which may lie in a deleted range, from the table and its indexes. */
  void remove(Transaction transaction, Form form, Entry entry) {
    indexes.remove(transaction, form, entry);
    var _ = set(transaction, entry.key(), null);
  }

  /**
   * Stores an entry, unless the table is removed.
   *
   * @throws IllegalStateException if the release of the group's version could not read it
   */
  @NotInlined
  void put(Transaction transaction, byte[] key, byte[] value) {
    var _ = transaction.cause();
    int version = transaction.version;
    if (last.hasEndedIn(version)) {
      return;
    }
    transaction.scope.requireWrite(key);
    List<Form> live = live(transaction);
    checkState(
        !live.isEmpty(),
        "\"%s\" is added in version %s, and the group has version %s, so other replicas may lack"
            + " it. Check groupVersion() before you store anything in it",
        last.stage.name(),
        all.getFirst().stage.since(),
        version);
    Form active = live.getFirst();
    Entry stored =
        active == last ? new Entry(key, value) : inFormerForm(key, value, active, version);
    if (version < lastChange) {
      requireConvertible(active, stored, version);
    }
    changes++;
    var _ = indexes.change(transaction, key, value, () -> replace(transaction, live, key, stored));
  }

  /** Returns whether the active form has had the key. */
  private boolean replace(Transaction transaction, List<Form> live, byte[] key, Entry stored) {
    boolean hasExisted = set(transaction, stored.key(), stored.value());
    for (Form form : live.subList(1, live.size())) {
      byte[] former = last.keyIn(form, key);
      if (former != null && transaction.stored.get(former) != null) {
        var _ = set(transaction, former, null);
      }
    }
    return hasExisted;
  }

  /** Throws unless the conversions to all later versions can take a stored entry. */
  void requireConvertible(Form form, Entry entry, int version) {
    Form active = activeIn(version);
    if (lastChange > 0 && !last.hasEndedIn(version)) {
      checkState(
          active != null && active.stage.since() >= form.stage.since(),
          "The state has rows of \"%s\" from before its version %s. Declare the table without"
              + " addedIn",
          form.stage.name(),
          form.stage.since());
      last.requireConvertible(form, entry, active, version);
    }
  }

  private Entry inFormerForm(byte[] key, byte[] value, Form active, int version) {
    byte[] formerKey = last.keyIn(active, key);
    byte[] formerValue = last.valueIn(active, value, version);
    checkState(
        formerKey != null && Arrays.equals(last.valueFrom(active, formerValue, version), value),
        "A key or a row of \"%s\" cannot be stored in the types of version %s, which the group has,"
            + " so other replicas could not read it. Check groupVersion() before you store such a"
            + " one",
        last.stage.name(),
        version);
    var _ = active.keys.encodeToStore(active.keys.decode(formerKey), version);
    if (active.hasRows()) {
      active.requireKnownIn(active.decode(formerValue, version), version);
    }
    return new Entry(formerKey, formerValue);
  }

  /** Sets a row or a timer, or deletes it if the value is null. Returns whether it has existed. */
  static boolean set(Transaction transaction, byte[] key, byte @Nullable [] value) {
    return Layout.isTimer(key)
        ? transaction.setTimer(key, value == null ? null : Longs.fromByteArray(value))
        : transaction.setRow(key, value);
  }

  /** Encodes a key that is to be stored. {@link #put} checks the version of an earlier form. */
  byte[] keyToStore(Object key, int version) {
    return last.keys.encodeToStore(key, isLastActiveIn(version) ? version : Integer.MAX_VALUE);
  }
}
