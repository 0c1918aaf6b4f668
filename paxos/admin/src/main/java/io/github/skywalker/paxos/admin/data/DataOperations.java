package io.github.skywalker.paxos.admin.data;

import java.util.List;
import java.util.Optional;

/** The table of all {@link DataOperation}s. */
public final class DataOperations {
  private static final List<DataOperation> ALL =
      List.of(
          new FailedRecords(),
          new HistoryOperation(),
          new KeyPlaceOperation(),
          new RestoreStepOperation(),
          new NamesOperation(),
          new TypesOperation(),
          new TablesOperation(),
          new RowsOperation(),
          new TopOperation());

  private DataOperations() {}

  /** Returns the operation with a name. */
  public static Optional<DataOperation> find(String name) {
    return ALL.stream().filter(each -> each.name().equals(name)).findFirst();
  }
}
