package dev.hone.train.choice;

import module java.base;
import dev.hone.config.io.Notice;

/**
 * The rule for Adam's learning rate on a kind of data. Other optimizers keep the method's default. Between the measured
 * model and large models, the logarithm of the rate follows the logarithm of the size.
 *
 * @param factor relative to the rate that was measured on facts
 * @param large the published rate for large models. If it is 0, the rate falls with the model's width.
 * @param source the publication
 */
record LearningRate(double factor, double large, String source) {
    /** The rate of Tülu 3 for all weights. */
    static final double LARGE_FULL = 5e-6;
    private static final double MEASURED_PARAMETERS = 135e6;
    private static final double MEASURED_WIDTH = 576;
    /** Published rates apply from this size on. */
    private static final double LARGE_PARAMETERS = 3.5e9;
    /** Rates count as measured within this factor of the measured size. */
    private static final double SIMILAR_SIZE = 1.5;

    LearningRate(double factor) { this(factor, 0, ""); }

    /** This rule for LoRA, or the rule of supervised training on all weights. */
    LearningRate orFull(SettingRules run) {
        return run.isFull() ? new LearningRate(factor, LARGE_FULL, "Tülu 3") : this;
    }

    /** The measured width divided by the model's. The limit keeps the rates of tiny models stable. */
    static double narrowness(SettingRules run) { return Math.min(4, MEASURED_WIDTH / run.model.width()); }

    void choose(SettingRules run, double steps) {
        boolean adam = run.given.getOrDefault("optim", "adamw").toString().contains("adam");
        if (run.gives(SettingRules.RATE) || !adam || !run.mode().matches("full|q?lora")) { return; }
        double size = run.model.parameters() / MEASURED_PARAMETERS;
        boolean published = large > 0 && !run.model.encoder() && size > 1;
        double rate = factor * onFacts(run, published ? 1 : narrowness(run), steps);
        double way = Math.min(1, Math.log(size) / Math.log(LARGE_PARAMETERS / MEASURED_PARAMETERS));
        if (published) { rate *= Math.pow(large / rate, way); }
        if (!run.isFull()) { // a larger scale of the adapter acts like a higher rate
            double rank = SettingRules.LORA_RANK;
            double scale = Boolean.TRUE.equals(run.given.get("use_rslora")) ? Math.sqrt(run.number("lora_r", rank)) : 1;
            rate *= Math.sqrt(rank / (run.number("lora_alpha", rank) * scale));
        }
        double rounded = BigDecimal.valueOf(rate).round(new MathContext(2)).doubleValue();
        run.chosen.put(SettingRules.RATE, rounded);
        if (size > SIMILAR_SIZE || size < 1 / SIMILAR_SIZE && !run.model.encoder()) {
            String basis = ", and this one " + (way < 1 ? "approaches" : "follows") + " the value for large models in ";
            run.notices.add(Notice.info("learning_rate " + MainSettings.formatValue(rounded)
                    + " is extrapolated: rates were measured on a model of 135 M parameters"
                    + (published ? basis + source : "") + ". hone sweep can search for a better one."));
        }
    }

    /** The rates 2e-4 and 1.5e-3 are measured. A wider model needs a lower rate, and so does a long run. */
    private static double onFacts(SettingRules run, double narrowness, double steps) {
        if (run.isFull() && run.model.encoder()) { // this gives the usual 5e-5 at BERT's width
            return Math.clamp(9e-5 * Math.pow(narrowness, 2), 1e-5, 1e-3);
        }
        double longRun = run.model.encoder() ? 1 : Math.min(1, Math.cbrt(500 / steps));
        return longRun * (run.isFull() ? 2e-4 * Math.pow(narrowness, 1.2) : 1.5e-3 * Math.pow(narrowness, 0.7));
    }
}
