package dev.hone.pipeline.rlhf;

import module java.base;

import dev.hone.config.io.RowList;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.rater.RatingStage;
import dev.hone.text.Message;
import dev.hone.text.RowTexts;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.JsonText;
import dev.hone.train.choice.RlhfChoice;
import dev.hone.train.data.HeldOutPrompts;
import dev.hone.train.data.PromptGroups;
import dev.hone.train.data.RowGroups;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;

/**
 * Writes the rows of the stages of RLHF into a folder. Each kind of rows has a file for training, and one for the
 * prompts that all stages hold out. Only prompts for a rater or a rule keep their other columns.
 */
public final class StageRows {
    static final String DEMONSTRATIONS = "demonstrations";
    static final String PREFERRED = "preferred";
    static final String PAIRS = "pairs";
    /** The rated pairs of earlier runs. */
    static final String EARLIER = "earlier-pairs";
    static final String SAFETY = "safety";
    static final String PROMPTS = "prompts";
    private static final String HELD_OUT = "-held-out";
    /** A written prompt already contains these columns. */
    private static final Pattern IN_PROMPT = Pattern.compile("(?i)system(_prompt|_message)?|(chat_)?history|images?");

    private final Path folder;
    private final RowGroups groups;
    /** The groups of the judged prompts, which also hold for rows that are made from several judgements. */
    private final Map<UUID, String> judged = new HashMap<>();
    private final HeldOutPrompts heldOut;
    /** The number of rows in each file that has any. */
    private final Map<String, Integer> counts = new LinkedHashMap<>();
    private Set<UUID> evaluatedBefore = Set.of();

    public StageRows(Path folder, RowGroups groups, HeldOutPrompts heldOut) {
        this.groups = groups;
        this.folder = folder;
        this.heldOut = heldOut;
    }

    static String heldOut(String kind) { return kind + HELD_OUT; }

    static String file(String name) { return name + ".jsonl"; }

    Path folder() { return folder; }

    int count(String name) { return counts.getOrDefault(name, 0); }

    Map<String, Integer> counts() { return counts; }

    /** The names of the files that were written. */
    List<String> files() { return counts.keySet().stream().map(StageRows::file).toList(); }

    /** The prompts for training. */
    List<Sample> prompts() {
        return Results.rows(folder.resolve(file(PROMPTS)), Integer.MAX_VALUE).stream()
                .map(row -> new Sample(RatedRun.prompt(row), List.of(), Map.of())).toList();
    }

    /** Whether SFT has rows. */
    boolean hasAnswers() { return count(DEMONSTRATIONS) + count(PREFERRED) > 0; }

    public boolean holdsOut(Sample row) { return heldOut.contains(row); }

    /** @param whole whether all replies of a dialogue are trained, and not only the last one */
    public void demonstrations(List<Sample> rows, boolean whole) {
        divide(DEMONSTRATIONS, rows, row -> whole && row.prompt() instanceof Passage.Dialogue
                ? withPrompt(row, "messages", turns(row.messages()))
                : demonstration(row));
    }

    /** Writes the preferred answers, the pairs, and the prompts for reinforcement learning. */
    public void preferences(Preferences preferences, Optional<List<Sample>> prompts) {
        List<Sample> rated = preferences.prompts();
        judgements(preferences);
        write(PROMPTS, prompts.orElse(rated), false, StageRows::prompt);
        write(heldOut(PROMPTS), evaluated(rated), true, StageRows::prompt);
    }

    /** Writes the preferred answers and the pairs. */
    void judgements(Preferences preferences) {
        if (!groups.isEmpty()) {
            preferences.prompts()
                    .forEach(row -> judged.put(PromptGroups.digest(row.prompt()), groups.name(row.origin())));
        }
        divide(PREFERRED, preferences.preferred(), StageRows::demonstration);
        divide(PAIRS, preferences.pairs(), StageRows::pair);
    }

    /** Divides the user's prompts, with the columns that a rater or a rule may read. */
    void promptsWithColumns(List<Sample> prompts) {
        write(PROMPTS, prompts, false, StageRows::withColumns);
        write(heldOut(PROMPTS), evaluated(prompts), true, StageRows::withColumns);
    }

    private static Map<String, Object> withColumns(Sample row) {
        Map<String, Object> written = prompt(row);
        Map<String, String> facts = row.facts();
        new TreeMap<>(facts).forEach((name, text) -> {
            if (IN_PROMPT.matcher(name).matches()) { return; }
            written.putIfAbsent(name, RowTexts.isJson(facts, name) ? JsonText.MAPPER.readTree(text) : text);
        });
        return written;
    }

    private List<Sample> evaluated(List<Sample> prompts) {
        int most = RlhfChoice.MOST_EVALUATED.count();
        List<Sample> held = prompts.stream().filter(heldOut::contains).toList();
        if (held.size() <= most) { return held; }
        Predicate<Sample> stays = row -> evaluatedBefore.contains(PromptGroups.digest(row.prompt()));
        List<Sample> kept = held.stream().filter(stays).toList();
        return kept.size() >= most
                ? kept
                : Preferences.both(kept,
                        RowList.spaced(held.stream().filter(stays.negate()).toList(), most - kept.size()));
    }

    /** If too many prompts are held out to evaluate all, these stay, because they can have ratings. */
    void keepEvaluating(Set<UUID> prompts) { evaluatedBefore = prompts; }

    /** Writes the pairs of an earlier run. Those whose prompt has tested a model stay held out. */
    void earlierPairs(RatedRun run) {
        Set<UUID> tested = run.tested(RatedRun::key);
        run.pairs().stream().collect(Collectors.groupingBy(pair -> {
            Passage prompt = RatedRun.prompt(pair);
            return tested.contains(RatedRun.key(prompt)) || holdsOut(new Sample(prompt, List.of(), Map.of()));
        })).forEach((held, pairs) -> {
            String name = held ? heldOut(EARLIER) : EARLIER;
            counts.put(name, pairs.size());
            Results.replaceRows(folder.resolve(file(name)), pairs.stream().map(this::earlierPair));
        });
    }

    /** The keys are sorted at each depth, so that every process writes the same bytes. */
    private Map<String, Object> earlierPair(JsonNode pair) {
        Map<String, Object> row = new TreeMap<>();
        JsonText.MAPPER.readTree(JsonText.MAPPER.writer().with(JsonNodeFeature.WRITE_PROPERTIES_SORTED)
                .writeValueAsString(pair)).forEachEntry(row::put);
        row.keySet().removeIf(column -> !RatingStage.COLUMNS.contains(column) && !column.equals("images"));
        if (!groups.isEmpty()) { row.putIfAbsent(RowGroups.COLUMN, "earlier runs"); }
        return row;
    }

    /** Writes the pairs of a cost model, after the {@link #preferences}. */
    public void safety(Preferences preferences) {
        divide(SAFETY, SafetyPairs.of(preferences.rows()), StageRows::safetyPair);
    }

    private void divide(String kind, List<Sample> rows, Function<Sample, Map<String, Object>> form) {
        write(kind, rows, false, form);
        write(heldOut(kind), rows, true, form);
    }

    private void write(String name, List<Sample> rows, boolean held, Function<Sample, Map<String, Object>> form) {
        try (Results results = new Results(Optional.of(folder.resolve(file(name))), _ -> {})) {
            for (Sample row : rows) {
                if (heldOut.contains(row) != held) { continue; }
                Map<String, Object> written = form.apply(row);
                if (!groups.isEmpty()) {
                    written.put(RowGroups.COLUMN,
                            judged.getOrDefault(PromptGroups.digest(row.prompt()), groups.name(row.origin())));
                }
                results.write(written);
                counts.merge(name, 1, Integer::sum);
            }
            if (count(name) > 0) { results.complete(); }
        }
    }

    private static Map<String, Object> demonstration(Sample row) {
        if (row.prompt() instanceof Passage.Plain) { return Results.row("text", wholeText(row, 0)); }
        Map<String, Object> written = prompt(row);
        written.put("completion", turns(row.answers().getFirst().messages()));
        return written;
    }

    /** The margins of ratings are dropped, because their unit is not that of a reward model's scores. */
    private static Map<String, Object> pair(Sample row) {
        if (row.prompt() instanceof Passage.Plain) {
            return Results.row("chosen", wholeText(row, 0), "rejected", wholeText(row, 1));
        }
        Map<String, Object> written = prompt(row);
        written.put("chosen", turns(row.answers().get(0).messages()));
        written.put("rejected", turns(row.answers().get(1).messages()));
        return written;
    }

    /** With the columns of Safe-RLHF. */
    private static Map<String, Object> safetyPair(Sample row) {
        Map<String, Object> written = prompt(row);
        for (int i = 0; i < 2; i++) {
            Passage answer = row.answers().get(i);
            written.put("response_" + i, answer instanceof Passage.Plain ? answer.text() : turns(answer.messages()));
            written.put("is_response_" + i + "_safe", row.is(Label.SAFE, i));
        }
        written.putAll(Results.row("better_response_id", 0, "safer_response_id", row.is(Label.SAFER, 0) ? 0 : 1));
        return written;
    }

    private static String wholeText(Sample row, int answer) {
        return row.prompt().text() + row.answers().get(answer).text();
    }

    private static Map<String, Object> prompt(Sample row) {
        return withPrompt(row, "prompt",
                row.prompt() instanceof Passage.Plain plain ? plain.text() : turns(row.prompt().messages()));
    }

    /** A row with one column, and with the tools and the variables of its prompt. */
    private static Map<String, Object> withPrompt(Sample row, String column, Object value) {
        Map<String, Object> written = Results.row(column, value);
        if (row.prompt() instanceof Passage.Dialogue dialogue) {
            if (!dialogue.tools().isEmpty()) { written.put("tools", dialogue.tools()); }
            if (!dialogue.variables().isEmpty()) {
                written.put("chat_template_kwargs", new TreeMap<>(dialogue.variables()));
            }
        }
        return written;
    }

    /** The keys are sorted, so that every process writes the same bytes. */
    private static List<Map<String, Object>> turns(List<Message> messages) {
        return messages.stream().<Map<String, Object>>map(turn -> new TreeMap<>(turn.toMap()).reversed()).toList();
    }
}
