package io.github.skywalker.machine.tables;

import io.github.skywalker.api.MachineTypes;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The types of a {@link TableMachine}, with the store that has its rows. */
abstract class TableTypes implements MachineTypes {
  private final StoredRows rows;

  TableTypes(StoredRows rows) {
    this.rows = rows;
  }

  abstract Checked read(Function<Store, Checked> reader);

  @Override
  public String describe(int version) {
    return rows.declared().service().types().describe(version);
  }

  @Override
  public List<String> conflictsWith(String description) {
    return rows.declared().service().types().conflictsWith(description);
  }

  /** Waits for a running conversion, which could move a row past the check. */
  @Override
  public Checked checkState(byte[] position) {
    return read(store -> {
      if (rows.declared().conversion().isPending(store, rows.calls().groupVersion)) {
        return new Checked(0, Optional.of(position), Optional.empty());
      }
      try {
        StoredRows.Step step = rows.check(store, position);
        return new Checked(step.rows(), step.next(), Optional.empty());
      } catch (StoredRows.UnfitException unfit) {
        return new Checked(0, Optional.empty(), Optional.ofNullable(unfit.getMessage()));
      }
    });
  }

  @Override
  public Optional<String> conversion() {
    return rows.declared().jobs().describe();
  }
}
