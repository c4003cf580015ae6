import module java.base;

/** Draws the modules of Hone: {@code java docs/pictures/Architecture.java > docs/pictures/architecture.svg}. */
void main() {
    record Box(int column, int row, int width, String name, String task) {}
    List<Box> boxes = List.of(new Box(0, 0, 4, "cli", "commands, pipelines, sweeps"),
            new Box(0, 1, 2, "serve", "HTTP server, fine-tuning jobs, pages"),
            new Box(2, 1, 2, "tracker", "MLflow and others"),
            new Box(0, 2, 4, "run", "starts a run, converts stored data"),
            new Box(0, 3, 4, "plan", "chooses settings, forecasts time and memory"),
            new Box(0, 4, 4, "eval", "evaluations, benchmarks, verdict"),
            new Box(0, 5, 4, "train", "recipes, trainer, checkpoints, reports"),
            new Box(0, 6, 2, "environment", "tools and episodes"),
            new Box(2, 6, 2, "objective", "losses and advantages"),
            new Box(0, 7, 2, "reward", "rules, models, judges"),
            new Box(2, 7, 2, "runtime", "models and classifiers in a service, feedback"),
            new Box(0, 8, 4, "rollout", "generation engine, chat"),
            new Box(0, 9, 4, "model", "families, heads, adapters"),
            new Box(0, 10, 2, "tensor", "kernels, autograd, devices, several ranks (libtorch)"),
            new Box(2, 10, 1, "text", "data, templates, tokenizers"), new Box(3, 10, 1, "hub", "models by name"),
            new Box(0, 11, 4, "config", "settings, errors, atomic files"));
    int width = 190;
    int height = 62;
    StringBuilder svg = new StringBuilder("""
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" font-family="sans-serif" role="img"
                 aria-label="Modules of Hone. Each uses only modules below it.">
            <rect width="100%%" height="100%%" fill="#ffffff"/>
            """.formatted(4 * width + 10, 12 * height + 10));
    for (Box box : boxes) {
        int x = 10 + box.column() * width;
        int y = 10 + box.row() * height;
        svg.append("""
                <rect x="%d" y="%d" width="%d" height="%d" rx="5" fill="#eef3fb" stroke="#0969da"/>
                <text x="%d" y="%d" font-size="15" font-weight="bold" fill="#1f2328">%s</text>
                <text x="%d" y="%d" font-size="11" fill="#59636e">%s</text>
                """.formatted(x, y, box.width() * width - 10, height - 10, x + 10, y + 21, box.name(), x + 10, y + 39,
                box.task()));
    }
    IO.print(svg + "</svg>\n");
}
