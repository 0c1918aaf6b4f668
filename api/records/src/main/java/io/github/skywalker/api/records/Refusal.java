package io.github.skywalker.api.records;

import io.github.skywalker.api.typed.RefusedException;

/**
 * A record that tells why a machine has refused a request. Declare it in a {@link Service}. The
 * machine throws it with {@link RefusedException#of}, and the caller gets it from {@link
 * RefusedException#reason()}. A caller whose release lacks the record gets only its name, as the
 * message of the exception.
 */
public interface Refusal {}
