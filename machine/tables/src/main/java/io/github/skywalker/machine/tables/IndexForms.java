package io.github.skywalker.machine.tables;

import io.github.skywalker.machine.tables.TableHistory.Functions;
import io.github.skywalker.machine.tables.TableHistory.Stage;
import java.util.ArrayList;
import java.util.List;

/**
 * Derives the {@link Forms} of an index from those of its table. An entry ends with the key of its
 * row, so the index has a new form for each change of the keys. It is then converted like a table.
 */
final class IndexForms {
  /** A decoded entry: the fields before the key of the row, and that key. */
  private record Key(List<Object> start, Object row) {}

  private IndexForms() {}

  /**
   * Returns the forms of an index.
   *
   * @param start the fields of an entry before the key of its row
   * @param until the version that removes the index; 0 if none does
   */
  static Forms of(String name, List<KeyField> start, Forms table, int since, int until) {
    int leaves = start.stream().mapToInt(field -> field.leaves().size()).sum();
    List<Stage> stages = new ArrayList<>();
    for (Form form : table.all) {
      Stage stage = form.stage;
      Functions ofKeys = stage.ofKeys();
      if (stage.since() <= since) {
        stages.clear();
        stages.add(new Stage(since, name, stage.key(), null, null, 0, null));
      } else if (ofKeys != null) {
        Functions ofEntries =
            Functions.<Key, Key>of(
                key -> new Key(key.start, ofKeys.forward().apply(key.row)),
                key -> new Key(key.start, ofKeys.back().apply(key.row)));
        int kept = leaves + stage.keptFields();
        stages.add(new Stage(stage.since(), name, stage.key(), null, ofEntries, kept, null));
      }
    }
    List<Form> forms = new ArrayList<>();
    for (int i = 0; i < stages.size(); i++) {
      Stage stage = stages.get(i);
      int next = i + 1 < stages.size() ? stages.get(i + 1).since() : 0;
      byte[] prefix = Layout.prefixOfIndex(i == 0 ? name : name + "@" + stage.since());
      KeyCodec<Object> keys =
          new KeyCodec<>(prefix, Object.class, fieldOf(name, start, KeyField.of(stage.key())));
      forms.add(new Form(stage, keys, i == 0 ? null : forms.getLast(), firstOf(next, until)));
    }
    return new Forms(forms);
  }

  /** Returns the lower of two versions, of which 0 stands for none. */
  static int firstOf(int version, int other) {
    return version == 0 || other == 0 ? Math.max(version, other) : Math.min(version, other);
  }

  private static KeyField fieldOf(String name, List<KeyField> start, KeyField row) {
    KeyField.Coding coding =
        new KeyField.Coding(
            (entry, out) -> {
              Key key = (Key) entry;
              for (int i = 0; i < start.size(); i++) {
                start.get(i).write(key.start.get(i), out);
              }
              row.write(key.row, out);
            },
            in -> {
              List<Object> values = new ArrayList<>();
              start.forEach(field -> values.add(field.read(in)));
              return new Key(values, row.read(in));
            });
    List<KeyField> parts = new ArrayList<>(start);
    parts.add(row);
    return new KeyField(name, Key.class, coding, List.copyOf(parts));
  }
}
