package dev.hone.model.vision;

import module java.base;
import dev.hone.text.Pixels;
import dev.hone.text.Pixels.Filter;

/**
 * Scales an image up or down until it fills a budget of tokens, like Gemma 4. The aspect ratio stays.
 *
 * @param step the side of a token in pixels
 */
record BudgetProcessor(String begin, String marker, String end, int placeholder, int step, int budget, Filter filter,
        List<Double> mean, List<Double> deviation) implements PortableProcessor {
    private static final List<Integer> BUDGETS = List.of(70, 140, 280, 560, 1120);

    static BudgetProcessor of(VisionSpec spec, ProcessorConfig config) {
        int budget = config.values().count("max_soft_tokens", 280);
        if (!BUDGETS.contains(budget)) { throw config.values().wrong("max_soft_tokens", budget, "one of " + BUDGETS); }
        return new BudgetProcessor(config.token(255_999, "boi_token_id"), config.token(258_880, "image_token_id"),
                config.token(258_882, "eoi_token_id"), config.id(258_880, "image_token_id"),
                spec.patches().size() * spec.patches().block(), budget, config.filter(Filter.BICUBIC),
                config.mean(List.of(0.0, 0.0, 0.0)), config.deviation(List.of(1.0, 1.0, 1.0)));
    }

    private Grid grid(int width, int height) {
        double factor = Math.sqrt((double) budget * step * step / ((double) height * width));
        return new Grid(Math.clamp((int) (factor * height / step), 1, budget),
                Math.clamp((int) (factor * width / step), 1, budget));
    }

    @Override public Expansion expand(int width, int height) {
        Grid grid = grid(width, height);
        return new Expansion(begin + marker.repeat(grid.tokens()) + end, List.of(grid));
    }

    @Override public List<Pixels> tiles(Pixels image) {
        Grid grid = grid(image.width(), image.height());
        return List.of(image.resized(grid.columns() * step, grid.rows() * step, filter));
    }
}
