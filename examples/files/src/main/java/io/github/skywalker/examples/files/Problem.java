package io.github.skywalker.examples.files;

import io.github.skywalker.api.records.Refusal;

/** The reasons for which the store refuses a request. */
public sealed interface Problem extends Refusal {
  record NoTenant(String tenant) implements Problem {}

  record NoFolder(String path) implements Problem {}

  record NoFile(String path) implements Problem {}

  record NotInTrash(long id) implements Problem {}

  record Exists(String path) implements Problem {}

  record NotEmpty(String path) implements Problem {}

  /** A file cannot change, and its tenant cannot be deleted, until its move has ended. */
  record Moving() implements Problem {}

  record OverQuota(long needed, long free) implements Problem {}

  record Invalid(String rule) implements Problem {}

  /** A move has ended without an answer of the other tenant. */
  record NoAnswer(String reason) implements Problem {}
}
