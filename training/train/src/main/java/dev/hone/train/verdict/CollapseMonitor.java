package dev.hone.train.verdict;

import dev.hone.train.report.RolloutPicks;
import dev.hone.train.report.RunListener;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Watches the completions of an online run. It saves the weights while they are healthy, and warns of a collapse. */
final class CollapseMonitor implements RunListener {
    private static final int WINDOW = 32;
    private static final int SAVES = 5;
    /** A shorter run is quicker to repeat. */
    private static final int LEAST_STEPS = 8;

    private final Runnable save;
    private final BiConsumer<Long, String> warn;
    private final long total;
    private List<Collapse.Text> start;
    private List<Collapse.Text> recent = List.of();
    private long nextSave = 1;
    private boolean collapsed;

    /**
     * @param start completions of the initial model; if there are too few, the first ones of the run are added
     * @param save saves the current weights
     * @param warn receives the step and the sign of a collapse
     */
    CollapseMonitor(List<Collapse.Text> start, long total, Runnable save, BiConsumer<Long, String> warn) {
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
        if (start.size() < CheckBudget.LEAST_ROWS) {
            start = Stream.concat(start.stream(), texts.stream()).toList();
            return;
        }
        recent = window(texts);
        long done = step - 1;
        List<Collapse.Sign> signs = Collapse.signs(start, recent);
        if (!signs.isEmpty() && !collapsed && recent.size() >= WINDOW / 2) {
            collapsed = true;
            warn.accept(done, signs.getFirst().describe(start, recent));
        }
        if (total >= LEAST_STEPS && done >= nextSave && Collapse.isHealthy(start, recent)
                && Collapse.isHealthy(start, texts)) {
            nextSave = done + Math.min(2 * done, Math.ceilDiv(total, SAVES)); // a rate that is too high shows early
            save.run();
        }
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
