package dev.hone.pipeline.rlhf;

import module java.base;

/**
 * The course of a job's rounds.
 *
 * @param earlierRatings the answers that the runs before this one have asked for
 * @param imitated the rounds with an SFT on their best answers. Nobody knows in advance whether people will write
 *         answers, so a round can join when it ends.
 */
record Rounds(int earlierRatings, SortedSet<Integer> imitated) {
    Rounds { imitated = new TreeSet<>(imitated); }

    /** @param replaced the rounds of the folder's last job */
    static Rounds of(RlhfSettings settings, Optional<Rounds> replaced) {
        RatedRun run = new RatedRun(settings.out());
        return new Rounds(settings.previous().map(RatedRun::new).map(RatedRun::answers).orElse(0), possible(settings)
                .filter(round -> round == 1 && settings.imitates() || run.awaitsImitation(round)
                        || replaced.filter(last -> last.imitated.contains(round)).isPresent() && run.hasWritten(round))
                .collect(Collectors.toCollection(TreeSet::new)));
    }

    static boolean mayImitate(RlhfSettings settings, int round) {
        return round <= settings.ratingRounds()
                && (round == 1 && settings.imitates() || settings.byPeople() && settings.imitateRated().orElse(true));
    }

    private static Stream<Integer> possible(RlhfSettings settings) {
        return IntStream.rangeClosed(1, settings.ratingRounds()).boxed().filter(round -> mayImitate(settings, round));
    }

    /** A round that has ended with written answers, and has no imitation yet. */
    Optional<Integer> unimitated(RlhfSettings settings) {
        return possible(settings)
                .filter(round -> !imitated.contains(round) && new RatedRun(settings.out()).awaitsImitation(round))
                .findFirst();
    }

    Rounds imitating(int round) {
        SortedSet<Integer> all = new TreeSet<>(imitated);
        all.add(round);
        return new Rounds(earlierRatings, all);
    }
}
