package io.github.skywalker.examples.files;

import static io.github.skywalker.examples.files.Request.MAX_FILE_BYTES;
import static io.github.skywalker.examples.files.Request.PAGE;
import static io.github.skywalker.examples.files.Request.SERVICE;

import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.examples.files.Problem.Exists;
import io.github.skywalker.examples.files.Problem.Invalid;
import io.github.skywalker.examples.files.Problem.Moving;
import io.github.skywalker.examples.files.Problem.NoAnswer;
import io.github.skywalker.examples.files.Problem.NoFile;
import io.github.skywalker.examples.files.Problem.NoFolder;
import io.github.skywalker.examples.files.Problem.NoTenant;
import io.github.skywalker.examples.files.Problem.NotEmpty;
import io.github.skywalker.examples.files.Problem.NotInTrash;
import io.github.skywalker.examples.files.Problem.OverQuota;
import io.github.skywalker.examples.files.Request.Audit;
import io.github.skywalker.examples.files.Request.Delete;
import io.github.skywalker.examples.files.Request.DeleteTenant;
import io.github.skywalker.examples.files.Request.Entry;
import io.github.skywalker.examples.files.Request.File;
import io.github.skywalker.examples.files.Request.Find;
import io.github.skywalker.examples.files.Request.Folder;
import io.github.skywalker.examples.files.Request.GetTenant;
import io.github.skywalker.examples.files.Request.Item;
import io.github.skywalker.examples.files.Request.ListFolder;
import io.github.skywalker.examples.files.Request.ListOwned;
import io.github.skywalker.examples.files.Request.ListTrash;
import io.github.skywalker.examples.files.Request.MakeFolder;
import io.github.skywalker.examples.files.Request.Move;
import io.github.skywalker.examples.files.Request.Put;
import io.github.skywalker.examples.files.Request.Read;
import io.github.skywalker.examples.files.Request.Receive;
import io.github.skywalker.examples.files.Request.Restore;
import io.github.skywalker.examples.files.Request.SetTenant;
import io.github.skywalker.examples.files.Request.Sums;
import io.github.skywalker.examples.files.Request.Tenant;
import io.github.skywalker.machine.tables.Index;
import io.github.skywalker.machine.tables.Messages;
import io.github.skywalker.machine.tables.Receipt;
import io.github.skywalker.machine.tables.Row;
import io.github.skywalker.machine.tables.Table;
import io.github.skywalker.machine.tables.TableMachine;
import io.github.skywalker.machine.tables.Timers;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The files and folders of the tenants in one shard. */
public final class FileTree extends TableMachine {
  private static final int MAX_OWNER_CHARACTERS = 100;

  record Id(String tenant, long id) {}

  record Trashed(Name name, File file) {}

  private final Table<String, Tenant> tenants = table("tenants", String.class, Tenant.class);
  private final Table<Name, Item> items = table("items", Name.class, Item.class);
  private final Table<Id, byte[]> contents = table("contents", Id.class, byte[].class);
  private final Table<Id, Trashed> trash = table("trash", Id.class, Trashed.class);
  private final Index<String, Name, Item> byOwner =
      items.index("by-owner", item -> item instanceof File file ? file.owner() : null);
  private final Timers<Id> expiry = timers("expiry", Id.class, this::expire);
  private final Messages<Receive> moves = messages(Receive.class, this::moved);

  public FileTree() {
    super(SERVICE);
    onVoidCommand(SetTenant.class, this::setTenant);
    onVoidCommand(DeleteTenant.class, this::deleteTenant);
    onVoidCommand(
        MakeFolder.class, make -> items.put(free(make.tenant(), make.path()), new Folder()));
    onVoidCommand(Put.class, this::put);
    onVoidCommand(Delete.class, this::delete);
    onVoidCommand(Restore.class, this::restore);
    onVoidCommand(Move.class, this::move);
    onVoidCommand(
        Receive.class, got -> create(free(got.tenant(), got.path()), got.owner(), got.content()));
    onQuery(Read.class, read -> content(Name.of(read.tenant(), read.path())));
    onQuery(Find.class, find -> items.get(Name.of(find.tenant(), find.path())));
    onQuery(ListFolder.class, this::listFolder);
    onQuery(ListOwned.class, this::listOwned);
    onQuery(ListTrash.class, this::listTrash);
    onQuery(GetTenant.class, get -> tenant(get.tenant()));
    onQuery(Audit.class, audit -> sums(audit.prefix()));
  }

  /* Tenants. */

  private void setTenant(SetTenant set) {
    require(
        set.quota() >= 0 && !set.trashTime().isNegative(),
        new Invalid("A limit must not be negative"));
    Tenant before = tenants.get(set.tenant()).orElse(new Tenant(0, set.trashTime(), 0, 0, 0));
    tenants.put(
        set.tenant(),
        new Tenant(set.quota(), set.trashTime(), before.used(), before.lastId(), before.moves()));
  }

  private void deleteTenant(DeleteTenant delete) {
    require(tenant(delete.tenant()).moves() == 0, new Moving());
    deleteKey();
  }

  private Tenant tenant(String name) {
    return tenants.get(name).orElseThrow(() -> RefusedException.of(new NoTenant(name)));
  }

  /* Files and folders. */

  private void put(Put put) {
    Name name = Name.of(put.tenant(), put.path());
    if (items.get(name).orElse(null) instanceof File) {
      erase(name.tenant(), takeOut(name));
    }
    create(free(put.tenant(), put.path()), put.owner(), put.content());
  }

  private void create(Name name, String owner, byte[] content) {
    require(content.length <= MAX_FILE_BYTES, new Invalid("A file has at most 48 KiB"));
    require(
        owner.length() <= MAX_OWNER_CHARACTERS, new Invalid("An owner has at most 100 characters"));
    Tenant tenant = tenant(name.tenant());
    long free = Math.max(0, tenant.quota() - tenant.used());
    require(content.length <= free, new OverQuota(content.length, free));
    long id = tenant.lastId() + 1;
    tenants.put(name.tenant(), tenant.plus(content.length, 1, 0));
    contents.put(new Id(name.tenant(), id), content);
    items.put(name, new File(id, owner, content.length, now(), false, Optional.empty()));
  }

  private void erase(String tenant, File file) {
    contents.delete(new Id(tenant, file.id()));
    tenants.put(tenant, tenant(tenant).plus(-file.size(), 0, 0));
  }

  /** Returns an unused name in a folder that exists. */
  private Name free(String tenant, String path) {
    Name name = Name.of(tenant, path);
    requireFolder(tenant, name.folder());
    require(!items.contains(name), new Exists(path));
    return name;
  }

  private void requireFolder(String tenant, String path) {
    var _ = tenant(tenant);
    require(
        path.isEmpty() || items.get(Name.of(tenant, path)).orElse(null) instanceof Folder,
        new NoFolder(path));
  }

  private File file(Name name) {
    if (items.get(name).orElse(null) instanceof File file) {
      return file;
    }
    throw RefusedException.of(new NoFile(name.path()));
  }

  private byte[] content(Name name) {
    return contents.get(new Id(name.tenant(), file(name).id())).orElseThrow();
  }

  private File takeOut(Name name) {
    File file = file(name);
    require(!file.isMoving(), new Moving());
    items.delete(name);
    return file;
  }

  /* The trash. */

  private void delete(Delete delete) {
    Name name = Name.of(delete.tenant(), delete.path());
    if (items.get(name).orElse(null) instanceof Folder) {
      require(
          items.prefix(name.tenant(), name.path()).first().isEmpty(), new NotEmpty(name.path()));
      items.delete(name);
      return;
    }
    File file = takeOut(name);
    Id id = new Id(name.tenant(), file.id());
    trash.put(id, new Trashed(name, file));
    expiry.set(id, tenant(name.tenant()).trashTime());
  }

  private void restore(Restore restore) {
    Id id = new Id(restore.tenant(), restore.id());
    Trashed found = trash.get(id).orElseThrow(() -> RefusedException.of(new NotInTrash(id.id())));
    items.put(free(id.tenant(), found.name().path()), found.file());
    trash.delete(id);
    expiry.cancel(id);
  }

  private void expire(Id id) {
    erase(id.tenant(), trash.get(id).orElseThrow().file());
    trash.delete(id);
  }

  /* Moves between tenants. */

  private void move(Move move) {
    Name name = Name.of(move.tenant(), move.path());
    File file = file(name);
    require(!file.isMoving(), new Moving());
    items.put(name, file.withMove(true, Optional.empty()));
    tenants.put(name.tenant(), tenant(name.tenant()).plus(0, 0, 1));
    moves.send(new Receive(move.toTenant(), move.toPath(), file.owner(), content(name), name));
  }

  /** Keeps the file unless the other tenant is known to have it. */
  private void moved(Receive move, Receipt<Void> receipt) {
    Name name = move.source();
    if (!(items.get(name).orElse(null) instanceof File file && file.isMoving())) {
      return; // An operator has restored the tenant to an earlier time.
    }
    tenants.put(name.tenant(), tenant(name.tenant()).plus(0, 0, -1));
    Optional<Problem> failure =
        switch (receipt) {
          case Receipt.Done<Void> _ -> Optional.empty();
          case Receipt.Refused<Void>(RefusedException refusal) ->
              refusal
                  .reason(Problem.class)
                  .or(() -> Optional.of(new NoAnswer(refusal.getLocalizedMessage())));
          case Receipt.Unknown<Void> _ ->
              Optional.of(new NoAnswer("The other tenant may have a copy"));
        };
    items.put(name, file.withMove(false, failure));
    if (failure.isEmpty()) {
      erase(name.tenant(), takeOut(name));
    }
  }

  /* Lists. */

  private List<Entry> listFolder(ListFolder list) {
    String folder = list.path().equals("/") ? "" : list.path();
    requireFolder(list.tenant(), folder);
    return entries(
        items
            .prefix(list.tenant(), folder)
            .above(new Name(list.tenant(), folder, list.after()))
            .stream());
  }

  private List<Entry> listOwned(ListOwned list) {
    Name last =
        list.after().isEmpty()
            ? new Name(list.tenant(), "", "")
            : Name.of(list.tenant(), list.after());
    return entries(byOwner.equalTo(list.owner()).after(list.owner(), last).stream());
  }

  private static List<Entry> entries(Stream<Row<Name, Item>> rows) {
    return rows.limit(PAGE).map(row -> new Entry(row.key().path(), row.value())).toList();
  }

  private List<Entry> listTrash(ListTrash list) {
    return trash
        .prefix(list.tenant())
        .above(new Id(list.tenant(), list.afterId()))
        .list(PAGE)
        .stream()
        .map(row -> new Entry(row.value().name().path(), row.value().file()))
        .toList();
  }

  private Sums sums(String prefix) {
    var files =
        items.textPrefix(prefix).stream()
            .map(Row::value)
            .filter(File.class::isInstance)
            .mapToLong(item -> ((File) item).size())
            .summaryStatistics();
    var trashed =
        trash.textPrefix(prefix).stream()
            .mapToLong(row -> row.value().file().size())
            .summaryStatistics();
    return new Sums(
        files.getCount(),
        trashed.getCount(),
        tenants.textPrefix(prefix).stream().mapToLong(row -> row.value().moves()).sum(),
        files.getSum() + trashed.getSum(),
        tenants.textPrefix(prefix).stream().mapToLong(row -> row.value().used()).sum(),
        contents.textPrefix(prefix).stream().mapToLong(row -> row.value().length).sum());
  }

  private static void require(boolean condition, Problem otherwise) {
    if (!condition) {
      throw RefusedException.of(otherwise);
    }
  }
}
