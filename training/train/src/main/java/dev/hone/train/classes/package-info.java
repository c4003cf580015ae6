/** The statistics of classifiers: a head on frozen features, its cross-validation, the threshold and the report. */
@NullMarked
package dev.hone.train.classes;

import org.jspecify.annotations.NullMarked;
