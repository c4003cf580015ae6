package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.ModelException;

/**
 * The specification of a LoRA adapter (arXiv 2106.09685), with PEFT's terms.
 *
 * @param dropout dropout probability on the adapter's input while training, in [0, 1)
 * @param dora whether to train the norm of each row separately (DoRA, arXiv 2402.09353)
 * @param modulesToSave modules to train in full, given by the end of their names
 * @param tokens rows of the embedding and the head to train
 */
public record LoraSpec(Targets targets, Ranks ranks, double dropout, boolean dora, Start start,
        List<String> modulesToSave, Tokens tokens) implements AdapterSpec {
    public LoraSpec {
        modulesToSave = List.copyOf(modulesToSave);
        if (!(dropout >= 0 && dropout < 1)) {
            throw new ModelException("lora_dropout is " + dropout + ", expected at least 0 and less than 1");
        }
        if (dora && start instanceof Pissa) {
            throw new ModelException("use_dora cannot be combined with the initialisation pissa: both change the row"
                    + " norms of the weights. Choose one of them");
        }
    }

    /**
     * Tokens whose rows are trained with the adapter, such as new tokens.
     *
     * @param tied whether the trained copy of the embedding ({@code modules_to_save}) also replaces the head's table,
     *     if the model shares one table ({@code ensure_weight_tying})
     * @param rows token ids by the end of a module's name; an empty name means the input embedding
     *     ({@code trainable_token_indices})
     */
    public record Tokens(boolean tied, Map<String, List<Integer>> rows) {
        public static final Tokens NONE = new Tokens(false, Map.of());

        public Tokens { rows = Collections.unmodifiableMap(new TreeMap<>(rows)); }

        /**
         * The token ids for a module, in the order of their rows.
         *
         * @param path the module's full name in transformers
         */
        int[] of(String module, String path, boolean input) {
            return rows.entrySet().stream()
                    .filter(entry -> entry.getKey().isEmpty()
                            ? input
                            : path.equals(entry.getKey()) || ("." + module).endsWith("." + entry.getKey()))
                    .flatMap(entry -> entry.getValue().stream()).mapToInt(Integer::intValue).toArray();
        }
    }

    /** A LoRA adapter with default options on modules given by the end of their names. */
    public static LoraSpec of(int r, double alpha, List<String> modules) {
        return new LoraSpec(new Targets(new Names(modules), new Names(List.of()), List.of()), Ranks.of(r, alpha), 0,
                false, new KaimingUniform(), List.of(), Tokens.NONE);
    }

    /** A LoRA adapter with default options on every projection except the model's head. */
    public static LoraSpec allLinear(int r, double alpha) {
        return of(r, alpha, List.of()).with(new Targets(new AllLinear(), new Names(List.of()), List.of()));
    }

    public LoraSpec with(Targets other) {
        return new LoraSpec(other, ranks, dropout, dora, start, modulesToSave, tokens);
    }

    public LoraSpec with(Ranks other) {
        return new LoraSpec(targets, other, dropout, dora, start, modulesToSave, tokens);
    }

    public LoraSpec with(Start other) {
        return new LoraSpec(targets, ranks, dropout, dora, other, modulesToSave, tokens);
    }

    public LoraSpec with(Tokens other) {
        return new LoraSpec(targets, ranks, dropout, dora, start, modulesToSave, other);
    }

    public LoraSpec withDropout(double other) {
        return new LoraSpec(targets, ranks, other, dora, start, modulesToSave, tokens);
    }

    public LoraSpec withDora(boolean other) {
        return new LoraSpec(targets, ranks, dropout, other, start, modulesToSave, tokens);
    }

    /**
     * The modules that get an adapter.
     *
     * @param excluded exceptions from {@code chosen}; must not be {@link AllLinear}
     * @param layers layer indices, starting at 0, to limit the choice to; empty = all layers. Not allowed with a
     *     {@link Pattern}
     */
    public record Targets(Choice chosen, Choice excluded, List<Integer> layers) {
        public Targets {
            layers = List.copyOf(layers);
            if (excluded instanceof AllLinear) {
                throw new ModelException("exclude_modules is all-linear: expected names or a pattern");
            }
            if (!layers.isEmpty() && chosen instanceof Pattern) {
                throw new ModelException("layers_to_transform cannot be combined with a pattern for target_modules:"
                        + " select the layers in the pattern");
            }
        }
    }

    /** Selects modules. */
    public sealed interface Choice permits Names, Pattern, AllLinear {}

    /**
     * Selects modules by full name or by the last parts of the name, such as {@code q_proj} or
     * {@code self_attn.q_proj}.
     */
    public record Names(List<String> names) implements Choice {
        public Names { names = List.copyOf(names); }
    }

    /** Selects modules by a regular expression that must match the full name. */
    public record Pattern(String regex) implements Choice {
        public Pattern { compile(regex); }

        boolean fits(String module) { return compile(regex).matcher(module).matches(); }

        private static java.util.regex.Pattern compile(String regex) {
            try {
                return java.util.regex.Pattern.compile(regex);
            } catch (PatternSyntaxException e) {
                throw new ModelException("the module name pattern " + regex + " is not a valid regular expression: "
                        + e.getDescription(), e);
            }
        }
    }

    /** Selects every projection except the language-model head or score head. */
    public record AllLinear() implements Choice {}

    /**
     * The rank r and the scale of each module. The scale is alpha / r, or alpha / √r with rsLoRA (arXiv 2312.03732).
     *
     * @param rslora whether to use rsLoRA's scale
     * @param rankPattern ranks of individual modules, by a regular expression for the end of the name
     */
    public record Ranks(int r, double alpha, boolean rslora, Map<String, Integer> rankPattern,
            Map<String, Double> alphaPattern) {
        private static final double MOST_ALPHA = 1e9;

        public Ranks {
            rankPattern = Collections.unmodifiableMap(new TreeMap<>(rankPattern));
            alphaPattern = Collections.unmodifiableMap(new TreeMap<>(alphaPattern));
            requirePositive("r", r);
            rankPattern.forEach((name, rank) -> requirePositive("rank_pattern of " + name, rank));
            rankPattern.keySet().forEach(Pattern::new);
            alphaPattern.keySet().forEach(Pattern::new);
            requireAlpha("lora_alpha", alpha);
            alphaPattern.forEach((name, moduleAlpha) -> requireAlpha("alpha_pattern of " + name, moduleAlpha));
        }

        private static void requireAlpha(String setting, double alpha) {
            if (!(alpha > 0 && alpha <= MOST_ALPHA)) {
                throw new ModelException(setting + " is " + alpha + ", expected more than 0 and at most " + MOST_ALPHA);
            }
        }

        public static Ranks of(int r, double alpha) { return new Ranks(r, alpha, false, Map.of(), Map.of()); }

        private static void requirePositive(String setting, int rank) {
            if (rank < 1) { throw new ModelException(setting + " is " + rank + ", expected at least 1"); }
        }

        /** Whether a pattern gives the module its own rank or alpha. */
        boolean names(String module) {
            return matching(rankPattern, module).isPresent() || matching(alphaPattern, module).isPresent();
        }

        int rank(String module) { return matching(rankPattern, module).orElse(r); }

        double scale(String module) {
            return matching(alphaPattern, module).orElse(alpha) / (rslora ? Math.sqrt(rank(module)) : rank(module));
        }

        /** The value whose pattern matches the full name or the part after one of its dots. */
        private static <V> Optional<V> matching(Map<String, V> byPattern, String module) {
            return byPattern.entrySet().stream()
                    .filter(entry -> new Pattern("(.*\\.)?(" + entry.getKey() + ")").fits(module))
                    .map(Map.Entry::getValue).findFirst();
        }
    }

    /** The initialisation of the factors. */
    public sealed interface Start permits KaimingUniform, Gaussian, Pissa {}

    /** A uniform in ±1/√I, B zero. The untrained adapter does not change the model. */
    public record KaimingUniform() implements Start {}

    /** A normal with standard deviation 1/r, B zero. */
    public record Gaussian() implements Start {}

    /**
     * PiSSA (arXiv 2404.02948): the largest singular values and vectors of the matrix.
     *
     * @param iterations of the approximate decomposition; empty = exact
     */
    public record Pissa(OptionalInt iterations) implements Start {
        public Pissa {
            if (iterations.isPresent() && iterations.getAsInt() < 1) {
                throw new ModelException("pissa_niter_" + iterations.getAsInt() + ": expected at least 1 iteration");
            }
        }
    }
}
