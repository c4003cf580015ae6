package dev.hone;

import dev.hone.runtime.LocalClassifier;
import dev.hone.runtime.classify.TextClassifier;

/** A {@link LocalClassifier} under a name of this package, for the fields and parameters of a program. */
public final class Classifier extends LocalClassifier {
    Classifier(TextClassifier model) { super(model); }
}
