package dev.hone.cli.command;

import module java.base;

/** One combination of the choices that a user makes before training. */
record Journey(String method, String family, String mode, String template, String tokens, String format) {
    private static final List<List<String>> VALUES = List.of(
            List.of("sft", "dpo", "kto", "reward", "ilql", "gkd", "grpo", "ppo", "online-dpo"),
            List.of("llama", "qwen2_tied", "gpt2", "gemma3_text", "qwen3_moe", "qwen3_5", "gpt_oss", "gemma4_moe"),
            List.of("full", "lora", "dora", "nf4", "int8", "merged", "prompt", "prefix"),
            List.of("model", "alpaca", "system", "variables", "none"),
            List.of("plain", "added"),
            List.of("fp32", "bf16", "fp8", "gguf"));
    private static final int CANDIDATES = 200;

    private static Journey of(List<String> values) {
        return new Journey(values.get(0), values.get(1), values.get(2), values.get(3), values.get(4), values.get(5));
    }

    /** All combinations for which a base model exists. */
    static List<Journey> all() {
        List<List<String>> rows = List.of(List.of());
        for (List<String> values : VALUES) {
            List<List<String>> longer = new ArrayList<>();
            for (List<String> row : rows) {
                values.forEach(value -> longer.add(Stream.concat(row.stream(), Stream.of(value)).toList()));
            }
            rows = longer;
        }
        return rows.stream().map(Journey::of).filter(Journey::hasBase).toList();
    }

    /** GPT-2 stores its matrices transposed, which FP8 folders do not. */
    private boolean hasBase() { return !(format.equals("fp8") && family.equals("gpt2")); }

    /** Each draw is the one among some random candidates that has the most new pairs of values. */
    static List<Journey> draw(int count, long seed) {
        List<Journey> all = all();
        Random random = new Random(seed);
        Set<String> seen = new HashSet<>();
        List<Journey> drawn = new ArrayList<>();
        while (drawn.size() < count) {
            Journey best = random.ints(CANDIDATES, 0, all.size()).mapToObj(all::get)
                    .min(Comparator.comparingLong(each -> each.pairs().filter(seen::contains).count())).orElseThrow();
            best.pairs().forEach(seen::add);
            drawn.add(best);
        }
        return drawn;
    }

    Stream<String> pairs() {
        List<String> values = List.of(method, family, mode, template, tokens, format);
        return IntStream.range(0, values.size()).boxed()
                .flatMap(first -> values.stream().skip(first + 1L).map(second -> values.get(first) + " " + second));
    }

    boolean scores() { return method.equals("reward"); }

    boolean isOnline() { return Set.of("grpo", "ppo", "online-dpo").contains(method); }

    boolean hasVirtualTokens() { return mode.equals("prompt") || mode.equals("prefix"); }

    boolean savesAdapter() { return !mode.equals("full") && !mode.equals("merged"); }

    boolean isQuantised() {
        return Set.of("nf4", "int8", "merged").contains(mode)
                || Set.of("fp8", "gguf").contains(format) && !mode.equals("full");
    }

    String modeFlags() {
        return "--train_mode " + switch (mode) {
            case "dora" -> "lora --use_dora true --lora_r 4";
            case "nf4" -> "qlora --quant_block_size 32 --double_quant false";
            case "int8" -> "qlora --quantisation int8";
            case "merged" -> "qlora --merge_adapter true";
            case "prompt", "prefix" -> mode + "_tuning --num_virtual_tokens 3";
            default -> mode;
        };
    }

    @Override
    public String toString() { return String.join(" ", method, family, mode, template, tokens, format); }
}
