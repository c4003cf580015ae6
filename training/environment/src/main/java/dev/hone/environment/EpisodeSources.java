package dev.hone.environment;

import module java.base;

/**
 * Finds sources of episodes by the names that settings use. Modules that know further kinds of episodes offer them
 * through {@link ServiceLoader}.
 */
public interface EpisodeSources {
    /**
     * The source with a name; empty if the name means something else.
     *
     * @throws IllegalArgumentException if the name is incomplete, with the solution
     */
    Optional<EpisodeSource> named(String name, EpisodeLimits limits);

    /** The first source that the modules on the class path find. */
    static Optional<EpisodeSource> find(String name, EpisodeLimits limits) {
        return ServiceLoader.load(EpisodeSources.class).stream()
                .flatMap(each -> each.get().named(name, limits).stream()).findFirst();
    }
}
