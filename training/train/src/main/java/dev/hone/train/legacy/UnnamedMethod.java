package dev.hone.train.legacy;

import module java.base;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.train.settings.Methods;

/** Finds the method of a program's run whose manifest does not name it. */
public final class UnnamedMethod {
    private UnnamedMethod() {}

    /** The method whose keys differ least from the stored ones. */
    public static Objectives.Entry of(Set<String> stored) {
        return Stream.of(Supervision.values()).map(each -> Objectives.find(each.method()).orElseThrow())
                .min(Comparator.comparingLong(method -> {
                    List<String> keys = Methods.reader(method).keys();
                    return keys.size() - 2 * keys.stream().filter(stored::contains).count();
                })).orElseThrow();
    }
}
