/** The first class of {@code java -jar}. */
package dev.hone.start;
