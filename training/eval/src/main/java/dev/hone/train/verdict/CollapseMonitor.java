package dev.hone.train.verdict;

import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.checkpoint.Stateful;
import dev.hone.train.report.RolloutPicks;
import dev.hone.train.report.RunListener;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Watches the completions of an online run. It saves the weights while they are healthy, and warns of a collapse. */
public final class CollapseMonitor implements RunListener, Stateful {
    private static final int WINDOW = 32;
    private static final int SAVES = 5;
    /** A shorter run is quicker to repeat. */
    private static final int LEAST_STEPS = 8;

    private final BooleanSupplier save;
    private final boolean restores;
    private final BiConsumer<Long, String> warn;
    private final long total;
    private final Set<Collapse.Sign> watched = EnumSet.allOf(Collapse.Sign.class);
    private List<Collapse.Text> start;
    private List<Collapse.Text> recent = List.of();
    private long nextSave = 1;
    /** The step of the saved weights; -1 if there are none. */
    private long healthy = -1;
    private Optional<Found> collapse = Optional.empty();

    /** The step after which a collapse was seen, and its sign. */
    record Found(int step, String sign) {}

    /**
     * @param start completions of the initial model; if there are too few, the first ones of the run are added
     * @param restores whether the run ends with the saved weights after a collapse, so that it always needs some
     * @param allowsCommonForm leaves a common form of the answers to a later comparison. Raters can want it, such as a
     *        greeting, and only the comparison knows their preferred answers.
     * @param save saves the current weights, and returns whether it has succeeded
     * @param warn receives the step and the sign of a collapse
     */
    CollapseMonitor(List<Collapse.Text> start, long total, boolean restores, boolean allowsCommonForm,
            BooleanSupplier save, BiConsumer<Long, String> warn) {
        if (allowsCommonForm) { watched.remove(Collapse.Sign.UNIFORM); }
        this.restores = restores;
        this.start = start;
        this.total = total;
        this.save = save;
        this.warn = warn;
    }

    /** The step has not begun, so the weights in memory have generated these completions. */
    @Override public void answers(long step, List<Map<String, Object>> rows) {
        List<Collapse.Text> texts = rows.stream().filter(row -> !row.containsKey(RolloutPicks.BY))
                .map(row -> new Collapse.Text(String.valueOf(row.get("prompt")),
                        String.valueOf(row.get("completion")).strip(), "",
                        "length".equals(row.get("stop"))))
                .toList();
        if (restores && collapse.isPresent()) { return; }
        if (restores && step == 1) { save(0); }
        if (start.size() < CheckBudget.LEAST_ROWS) {
            start = Stream.concat(start.stream(), texts.stream()).toList();
            return;
        }
        recent = window(texts);
        long done = step - 1;
        List<Collapse.Sign> signs = Collapse.signs(start, recent).stream().filter(watched::contains).toList();
        if (!signs.isEmpty() && collapse.isEmpty() && recent.size() >= WINDOW / 2) {
            report(new Found((int) done, signs.getFirst().describe(start, recent)));
        }
        if ((restores || total >= LEAST_STEPS) && done >= nextSave && Collapse.isHealthy(watched, start, recent)
                && Collapse.isHealthy(watched, start, texts)) {
            nextSave = done + Math.min(2 * done, Math.ceilDiv(total, SAVES)); // a rate that is too high shows early
            save(done);
        }
    }

    private void save(long step) { if (save.getAsBoolean()) { healthy = step; } }

    private void report(Found found) {
        collapse = Optional.of(found);
        warn.accept((long) found.step(), found.sign());
    }

    public boolean hasCollapsed() { return collapse.isPresent(); }

    /** The step of the last saved weights; -1 if there are none. */
    public long healthyStep() { return healthy; }

    @Override public StateDict stateDict() {
        return StateDict.ofValues(Map.of("next_save", nextSave, "healthy", healthy)).withRecords("start", start)
                .withRecords("recent", recent).withRecords("collapse", collapse.stream().toList());
    }

    @Override public void loadStateDict(StateDict state) {
        if (!state.has("healthy")) { return; } // the run has not stopped on a collapse before
        nextSave = state.whole("next_save");
        healthy = state.whole("healthy");
        start = state.records("start", Collapse.Text.class);
        recent = state.records("recent", Collapse.Text.class);
        state.records("collapse", Found.class).forEach(this::report);
    }

    /** The newest completions, at most four of each group, so that the window has several prompts. */
    private List<Collapse.Text> window(List<Collapse.Text> texts) {
        Map<String, Integer> counts = new HashMap<>();
        List<Collapse.Text> window = new ArrayList<>();
        for (Collapse.Text text : texts) {
            if (counts.merge(text.prompt(), 1, Integer::sum) <= 4) { window.add(text); }
        }
        recent.stream().limit(Math.max(0, WINDOW - window.size())).forEach(window::add);
        return window;
    }
}
