/** The servers of the ledger, and the checks of their balances. */
@NullMarked
package io.github.skywalker.examples.torture.service.ledger;

import org.jspecify.annotations.NullMarked;
