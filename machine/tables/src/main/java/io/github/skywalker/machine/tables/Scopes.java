package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkState;

import io.github.skywalker.api.Shard;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.ShardKey;
import io.github.skywalker.api.typed.RefusedException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link KeyScope} of each call of a machine, and refuses the requests for other shards.
 * Thread: apply loop.
 */
final class Scopes {
  private final Declarations declared;

  /** Null in a static group. */
  private @Nullable String group;

  private @Nullable Shard shard;

  Scopes(Declarations declared) {
    this.declared = declared;
  }

  void setGroup(String name) {
    if (!name.equals(group)) {
      group = name;
      shard = Shard.ofGroup(name).orElse(null);
    }
  }

  /** Returns the name of the group; null if it has none. */
  @Nullable String group() {
    return group;
  }

  /** Returns the shard that the group is; null for another group. */
  @Nullable Shard shard() {
    return shard;
  }

  KeyScope of(Command<?> command, int version) {
    return ofRequest(declared.service().keyIn(version, command), version);
  }

  KeyScope of(Query<?> query, int version) {
    return ofRequest(declared.service().keyIn(version, query), version);
  }

  private KeyScope ofRequest(Optional<byte[]> key, int version) {
    key.ifPresent(present -> ofGroup().requireOwn(present));
    return ofKey(key, version);
  }

  /** Returns the scope of a reply or a timer, which are in their shard already. */
  KeyScope ofKey(Optional<byte[]> key, int version) {
    if (!hasKeyIn(version)) {
      return KeyScope.ALL;
    }
    return key.isPresent() ? new KeyScope.OfKey(declaration().type(), key.get()) : ofGroup();
  }

  /** Returns the scope of a request of the tool. */
  KeyScope ofRestore(byte[] key, int version) {
    if (!hasKeyIn(version)) {
      throw new RefusedException("The service declares no key in the version of this group");
    }
    try {
      return ofRequest(Optional.of(key), version);
    } catch (IllegalArgumentException otherType) {
      throw new RefusedException("The key does not have the type " + declaration().type());
    }
  }

  /** Returns whether a key belongs to this group. */
  boolean owns(byte[] key) {
    return ofGroup().owns(key);
  }

  /** Returns the scope of a timer in its last form. */
  KeyScope ofTimer(byte[] timer, int version) {
    return hasKeyIn(version) ? ofKey(Optional.of(StoredKeys.keyOf(timer)), version) : KeyScope.ALL;
  }

  private boolean hasKeyIn(int version) {
    Optional<ShardKey> key = declared.service().key();
    return key.isPresent() && key.get().since() <= version;
  }

  private ShardKey declaration() {
    return declared.service().key().orElseThrow();
  }

  private KeyScope.OfGroup ofGroup() {
    return new KeyScope.OfGroup(shard, declaration().type());
  }

  /** Throws if a later version declares the key, and no call could then reach a stored entry. */
  void requireReachable(Declarations.Stored found, byte[] stored, int version) {
    Form last = found.table().last;
    if (shard == null
        || declared.service().key().isEmpty()
        || hasKeyIn(version)
        || last.hasEndedIn(declaration().since())) {
      return;
    }
    byte[] key = StoredKeys.keyOf(last.keyFrom(found.form(), stored));
    checkState(
        ofGroup().owns(key),
        "\"%s\" has the key %s in %s, and that key belongs to another shard. Declare the key by"
            + " which the callers have chosen the shards, or move such rows with the former"
            + " release",
        last.stage.name(),
        KeyScope.quote(declaration().type(), key),
        shard.group());
  }

  /** Throws unless the keys of a table or of timers begin with the key of the service. */
  static void requireKeyFirst(ShardKey key, Form form) {
    TableHistory.Stage stage = form.stage;
    if (form.hasEndedIn(key.since())) {
      return;
    }
    checkState(
        StoredKeys.typeOf(stage.key()) == key.type(),
        "The key of \"%s\" must begin with the key of the service, which has the type %s. If it has"
            + " stored rows, convert their keys with a TableHistory in the version of withKey",
        stage.name(),
        key.type());
    checkState(
        stage.since() <= key.since() || stage.ofKeys() == null || stage.keptFields() > 0,
        "Version %s converts the keys of \"%s\", and must keep their first field, which is the key"
            + " of the service. Pass at least 1 as keptFields",
        stage.since(),
        stage.name());
  }
}
