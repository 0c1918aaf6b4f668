package io.github.skywalker.machine;

import java.util.List;

/** Takes the place of the output for a {@link RunEntry}: one result for each of its values. */
public record RunResults(List<SessionResult> all) {}
