package dev.hone.text.annotation;

import module java.base;

/**
 * A version of a model that has records in the folder of a recorder.
 *
 * @param location an absolute path, a name on the hub or a resource, at the time of the last record
 * @param digest of the model's files at that time
 * @param classes whether its records are classes
 * @param last the time of its last record
 */
public record ServedModel(String name, String version, String location, String digest, boolean classes, Instant last) {}
