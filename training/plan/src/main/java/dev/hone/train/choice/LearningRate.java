package dev.hone.train.choice;

import module java.base;
import dev.hone.config.io.Notice;

/**
 * The rule for Adam's learning rate. Adam's steps have an absolute size, so the rate grows with the measured
 * {@linkplain dev.hone.model.hub.WeightScale size of the weights}. Other optimizers keep the method's default.
 */
final class LearningRate {
    /** Models of about 1 B parameters or more follow published recipes. */
    static final double LARGE_PARAMETERS = 9e8;
    /** The size of the weights in SmolLM2-135M and in all-MiniLM-L6-v2, on which the rates were measured. */
    private static final double DECODER_SCALE = 0.19;
    private static final double ENCODER_SCALE = 0.063;
    /** The size with which transformers initialises weights. Most published models stay near it. */
    private static final double USUAL_SCALE = 0.02;
    private static final double MEASURED_WIDTH = 576;
    /** The rule was measured on no larger model. */
    private static final double MEASURED_PARAMETERS = 4e8;
    /**
     * Both factors of an adapter learn, so its change grows faster than the rate. This exponent gives the published 2e-4
     * to 3e-4 for weights of the usual size.
     */
    private static final double LORA_EXPONENT = 0.8;

    private LearningRate() {}

    /** The measured width divided by the model's. The limit keeps the rates of tiny models stable. */
    static double narrowness(SettingRules run) { return Math.min(2, MEASURED_WIDTH / run.model.width()); }

    /** @param factor for the kind of data, relative to the rate for facts */
    static void choose(SettingRules run, double factor, double steps) {
        if (run.gives(SettingRules.RATE) || !run.usesAdam() || !run.mode().matches("full|q?lora")) { return; }
        double rate = factor * onFacts(run, steps) * Math.pow(relativeScale(run), run.isFull() ? 1 : LORA_EXPONENT);
        Optional<PublishedRates> published = PublishedRates.of(run);
        if (published.isPresent()) {
            rate = published.get().nearest(rate, run.model.scale().orElse(USUAL_SCALE) / USUAL_SCALE);
        }
        if (!run.isFull()) { // a larger scale of the adapter acts like a higher rate
            double rank = SettingRules.LORA_RANK;
            double scale = Boolean.TRUE.equals(run.given.get("use_rslora")) ? Math.sqrt(run.number("lora_r", rank)) : 1;
            rate *= Math.sqrt(rank / (run.number("lora_alpha", rank) * scale));
        }
        run.chosen.put(SettingRules.RATE, BigDecimal.valueOf(rate).round(new MathContext(2)).doubleValue());
        if (run.model.scale().isEmpty()) {
            run.notices.add(Notice.info("learning_rate assumes weights of the usual size, because the model's weights"
                    + " are not at hand. The run measures them, and can choose another rate."));
        } else if (run.model.parameters() > MEASURED_PARAMETERS) {
            run.notices.add(Notice.info("learning_rate is extrapolated from smaller models"
                    + (published.isPresent() ? ", and kept near the rates of published recipes" : "")
                    + ". Also try another --learning_rate."));
        }
    }

    private static double relativeScale(SettingRules run) {
        if (run.model.encoder()) { return run.model.scale().orElse(ENCODER_SCALE) / ENCODER_SCALE; }
        // A tiny decoder has little to forget and much to learn, so its weights may change more.
        return run.model.scale().orElse(USUAL_SCALE)
                / (run.model.parameters() < SettingRules.TINY_PARAMETERS ? USUAL_SCALE : DECODER_SCALE);
    }

    /** The rates 2e-4 and 1.5e-3 are measured. A long run needs a lower rate, and so do all weights of a wide model. */
    private static double onFacts(SettingRules run, double steps) {
        if (run.model.encoder()) { // this gives the usual 3e-5 for BERT
            return run.isFull() ? 9e-5 * Math.pow(narrowness(run), 2) : 1.5e-3;
        }
        // The exponent gives Tülu 3's 5e-6 for a model of width 4,096 with weights of the usual size.
        return Math.min(1, Math.cbrt(500 / steps)) * (run.isFull() ? 2e-4 * Math.pow(narrowness(run), 0.7) : 1.5e-3);
    }
}
