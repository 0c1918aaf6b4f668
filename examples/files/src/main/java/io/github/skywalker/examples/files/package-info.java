/** A store of files and folders for many tenants, on shards that split. */
@NullMarked
package io.github.skywalker.examples.files;

import org.jspecify.annotations.NullMarked;
