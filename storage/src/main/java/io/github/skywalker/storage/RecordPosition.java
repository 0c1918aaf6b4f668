package io.github.skywalker.storage;

/**
 * The position of a record in the log.
 *
 * @param offset the offset of the record in the segment's file
 */
record RecordPosition(Segment segment, int offset, int length) {}
