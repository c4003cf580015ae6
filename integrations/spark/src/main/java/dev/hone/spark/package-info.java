/** Training on a Spark cluster, and inference on tables. The cluster provides Spark itself. */
@NullMarked
package dev.hone.spark;

import org.jspecify.annotations.NullMarked;
