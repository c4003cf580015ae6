package dev.hone.train.choice;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.decision.ClassSpelling;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.text.data.guess.ClassNames;

/** The settings for classifiers. docs/results.md has their results, but no run has measured a single number. */
final class ClassRules {
    static final String PROMISE = "target_accuracy";
    private static final String HEAD = "head_fit";
    private static final String LAYERS = "num_layers_unfrozen";
    private static final int ENCODER_EPOCHS = 4;

    private ClassRules() {}

    static void choose(SettingRules run) {
        int batch = run.doubled(8, 300, 2000); // texts are short, so the batch grows early
        String head = headFit(run);
        if (head.equals("none")) {
            run.chosen.put(SettingRules.BEST, false);
        } else {
            run.chosen.put(HEAD, head);
        }
        if (head.equals("only")) {
            if (run.isFull()) { run.chosen.put(LAYERS, 0); }
        } else if (head.equals("first") && !readsPairs(run)) {
            // After a fitted head, a short run at a lower rate refines the upper layers. It grows with the classes.
            if (run.isFull() && !run.gives("lisa_.*")) { run.chosen.put(LAYERS, Math.min(run.model.layers(), 6)); }
            double seen = Math.max(2000, 250 * names(run).size());
            run.schedule(batch, run.toSee(seen, ENCODER_EPOCHS), 0.6);
        } else {
            // A new head needs about 150 steps. A decoder is slower than an encoder, and overfits sooner.
            boolean encoder = run.model.encoder();
            int least = !encoder ? 2 : run.rows < 5000 ? ENCODER_EPOCHS : 3;
            run.schedule(batch, Math.max(least, run.toSee(150.0 * batch, encoder ? 20 : 6)), encoder ? 1 : 0.5);
        }
    }

    /** Refuses a learning rate if the rules have chosen a run without steps. */
    static void requireSteps(Map<String, Object> given, Map<String, Object> chosen) {
        new Checks().require(!given.containsKey(SettingRules.RATE) || !"only".equals(chosen.get(HEAD)), HEAD, "nothing",
                "first, because learning_rate is set", "With so few rows, Hone only fits the head, which needs no rate."
                        + " Remove learning_rate, or set head_fit first to tune the encoder too.")
                .done();
    }

    /** A promise of accuracy needs more held-out rows than a verdict. */
    static int heldOutForPromise(int rows) { return Math.min(rows / 5, 1500); }

    static boolean fitsOnlyHead(SettingRules run) { return headFit(run).equals("only"); }

    /** An encoder gets a fitted head, unless it knows the classes. */
    private static String headFit(SettingRules run) {
        if (run.gives(HEAD)) { return String.valueOf(run.given.get(HEAD)).toLowerCase(Locale.ROOT); }
        List<String> names = names(run);
        if (!run.model.encoder() || run.model.adapted() || "zero3".equals(run.given.get(SettingRules.SHARDING))
                || names.stream().allMatch(name -> ClassSpelling.index(run.model.classes(), name) >= 0)) {
            return "none";
        }
        double perClass = IntStream.range(0, names.size()).map(run.task.classes().orElseThrow()::count).average()
                .orElse(0);
        // Small data has no rows left to show that steps help. Without steps, a promise can use all rows.
        boolean few = run.task.facts() || run.task.rows() < (run.gives(PROMISE) ? 3000 : 500) || perClass < 50;
        boolean wantsSteps = run.gives(String.join("|", SettingRules.EPOCHS, SettingRules.STEPS,
                SettingRules.BATCH, SettingRules.MODE, LAYERS, "optim|lisa_.*|.*lora.*|label_smoothing"));
        return few && !wantsSteps && !readsPairs(run) ? "only" : "first";
    }

    private static List<String> names(SettingRules run) {
        return run.task.classes().map(ClassNames::names).orElse(List.of());
    }

    /** A frozen encoder has not learned to compare two texts. */
    private static boolean readsPairs(SettingRules run) {
        return run.task.columns().filter(ClassColumns::isPair).isPresent();
    }
}
