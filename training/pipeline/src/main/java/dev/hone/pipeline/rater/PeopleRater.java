package dev.hone.pipeline.rater;

import module java.base;
import dev.hone.config.io.Notices;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.train.run.TrainingJob;

/** Hands the answers to {@code hone annotate}, and reads the ratings when they are complete or enough. */
record PeopleRater() implements Rater {
    @Override public String name() { return PEOPLE; }

    @Override
    public Optional<List<Ranking>> rate(List<Group> groups, Path folder, TrainingJob.RunContext context) {
        RatingFolder ratings = new RatingFolder(folder);
        ratings.ask(groups.stream().map(Group::set).toList());
        return collect(ratings, Stage.notices(context));
    }

    /** Empty while the asked answers need ratings. */
    static Optional<List<Ranking>> collect(RatingFolder ratings, Notices notices) {
        int open = ratings.open();
        if (open == 0) { return Optional.of(ratings.rankings()); }
        notices.accept("the answers to " + open + " prompts need ratings: "
                + Results.commandLine(ratings.command()));
        return Optional.empty();
    }
}
