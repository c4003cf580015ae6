package dev.hone.pipeline.rater;

import module java.base;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Passage;
import dev.hone.train.data.PromptGroups;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;

/** Two answers in a round of ratings. */
public record RoundPair(AnswerSet set, boolean heldOut) {
    /** Identifies a rated prompt. System messages do not count, because a flag can add them. */
    public static UUID key(List<Message> prompt) {
        return digest(prompt.stream().filter(turn -> turn.role() != Role.SYSTEM).toList());
    }

    private static UUID digest(List<Message> prompt) { return PromptGroups.digest(new Passage.Dialogue(prompt)); }

    /**
     * The pairs for people: all rated ones whose prompt remains, and open ones up to the budget. A pair of another
     * model or of other settings counts only if it has a winner, so that better answers can replace useless ones.
     */
    static List<RoundPair> forPeople(List<RoundPair> sampled, PromptText prompts, RatingFolder folder,
            RatingStage.Settings settings) {
        Set<String> seen = new HashSet<>();
        List<RoundPair> different = sampled.stream().filter(pair -> seen.add(pair.set.item().id())).toList();
        List<RoundPair> pairs = remaining(folder.rated().stream()
                .filter(each -> !seen.contains(each.set().item().id()))
                .filter(each -> !each.pairs(settings.keepTruncated()).isEmpty()).map(Ranking::set).toList(), prompts);
        List<Boolean> judged = folder.rankings(different.stream().map(RoundPair::set).toList()).stream()
                .map(each -> each.state() != Ranking.State.OPEN && each.state() != Ranking.State.EQUAL).toList();
        int room = settings.ratings() / 2 - pairs.size() - Collections.frequency(judged, true);
        for (int i = 0; i < different.size(); i++) { if (judged.get(i) || room-- > 0) { pairs.add(different.get(i)); } }
        return pairs;
    }

    /** The sets whose prompt is in the data, with the side and the columns that it has now. */
    private static List<RoundPair> remaining(List<AnswerSet> sets, PromptText prompts) {
        List<RoundPair> pairs = new ArrayList<>();
        if (sets.isEmpty()) { return pairs; }
        Map<UUID, List<RoundPair>> rows = new HashMap<>();
        sets.forEach(set -> rows.put(key(set.prompt()), new ArrayList<>()));
        for (boolean held : List.of(true, false)) {
            for (PromptRow row : held ? prompts.evaluation() : prompts.training()) {
                AnswerSet asked = AnswerSet.of(row.prompt(), List.of());
                List<RoundPair> matches = rows.get(key(asked.prompt()));
                if (matches != null) { matches.add(new RoundPair(asked, held)); }
            }
        }
        for (AnswerSet set : sets) {
            List<AnswerSet.Answer> answers = set.answers().stream()
                    .map(each -> new AnswerSet.Answer(RatingFolder.MODEL, each.reply(), each.truncated())).toList();
            UUID exact = digest(set.prompt());
            List<RoundPair> matches = rows.getOrDefault(key(set.prompt()), List.of());
            matches.stream().filter(row -> digest(row.set.prompt()).equals(exact)).findFirst()
                    .or(() -> matches.stream().findFirst())
                    .map(row -> new RoundPair(new AnswerSet(set.prompt(), answers, row.set.columns()), row.heldOut))
                    .ifPresent(pairs::add);
        }
        return pairs;
    }
}
