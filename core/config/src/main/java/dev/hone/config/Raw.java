package dev.hone.config;

/** A key with its unparsed value and its source: {@code file:line} or {@code flag --name}. */
record Raw(String name, Value value, String where) {}
