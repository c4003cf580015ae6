package dev.hone.serve.jobs;

/** A mistake in a row of a training file. The reader adds the line number. */
final class RowMistake extends RuntimeException {
    RowMistake(String message) { super(message, null, false, false); }
}
