package dev.hone.text.data.rating;

import dev.hone.text.DataException;

/** A judgement whose meaning only the user knows. Skipping its rows would drop one kind of judgement, so it is no bad row. */
public final class UnclearValueException extends DataException {
    UnclearValueException(String problem, String remedy) { super(problem + ". " + remedy); }
}
